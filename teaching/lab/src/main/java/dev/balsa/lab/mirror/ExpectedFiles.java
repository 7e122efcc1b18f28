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
 * The expected content of a node's mirror files.
 *
 * @param log the text of the {@code .log} file
 * @param storage the text of the {@code .storage} file
 * @param state the text of the {@code .state_machine} file
 */
public record ExpectedFiles(String log, String storage, String state) {
  /**
   * Returns the content of a node's files when they are up to date.
   *
   * @param entries the entries in its log
   * @param committed all entries that it has applied, starting with the first
   * @param addressOf maps a member ID to its address
   * @throws RuntimeException if a command is not a key-value command
   */
  public static ExpectedFiles of(
      HardState hardState,
      List<Entry> entries,
      List<Entry> committed,
      LongFunction<String> addressOf) {
    MirrorState mirrorState = new MirrorState(MirrorSettings.DEFAULT, hardState, addressOf);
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
