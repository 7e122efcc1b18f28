package dev.balsa.lab.mirror;

import dev.balsa.core.Bytes;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.core.HardState;
import dev.balsa.kv.Store;
import dev.balsa.node.sessions.Sessions;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The expected content of a node's readable files.
 *
 * @param log text of its {@code .log}
 * @param storage text of its {@code .storage}
 * @param state text of its {@code .state_machine}
 */
public record ExpectedFiles(String log, String storage, String state) {
  /**
   * The content when a node's files are up to date.
   *
   * @param entries the entries of its log
   * @param committed everything that it has applied, from the first entry on
   * @param addressOf how a member is written
   * @throws RuntimeException if a command is none of the key-value store
   */
  public static ExpectedFiles of(
      HardState hardState,
      List<Entry> entries,
      List<Entry> committed,
      LongFunction<String> addressOf) {
    MirrorState mirrorState = new MirrorState(MirrorSettings.STANDARD, hardState, addressOf);
    mirrorState.fold(new MirrorUpdate.Durable(null, null, entries));
    Sessions machine = new Sessions(new Store());
    for (Entry entry : committed) {
      Bytes result = entry.kind() == EntryKind.COMMAND ? machine.apply(entry) : Bytes.EMPTY;
      mirrorState.fold(new MirrorUpdate.Applied(entry, result));
    }
    MirrorState.Changes changes = mirrorState.changes(0);
    return new ExpectedFiles(
        text(changes.log()), text(changes.storage()), text(mirrorState.state()));
  }

  private static String text(@Nullable ByteBuffer content) {
    return content == null ? "" : StandardCharsets.UTF_8.decode(content).toString();
  }
}
