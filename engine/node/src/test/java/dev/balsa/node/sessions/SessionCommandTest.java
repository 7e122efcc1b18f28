package dev.balsa.node.sessions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.core.Bytes;
import dev.balsa.core.ClusterLevel;
import dev.balsa.node.sessions.SessionCommand.Close;
import dev.balsa.node.sessions.SessionCommand.KeepAlive;
import dev.balsa.node.sessions.SessionCommand.Numbered;
import dev.balsa.node.sessions.SessionCommand.Open;
import dev.balsa.node.sessions.SessionCommand.Plain;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the encoding of session commands and results. */
class SessionCommandTest {
  private static final long MOST = Long.MAX_VALUE;

  private static final List<SessionCommand> ALL =
      List.of(
          new Open(SessionLimits.DEFAULT),
          new Open(new SessionLimits(100_000, 65_536, 1 << 30, 16L << 30, 86_400_000)),
          new Close(MOST),
          new KeepAlive(1, 2, 3),
          new Numbered(MOST, MOST, MOST, MOST, Bytes.utf8("command")),
          new Numbered(-1, -1, -1, -1, Bytes.EMPTY),
          new Plain(Bytes.utf8("plain")),
          new Plain(Bytes.EMPTY));

  @Test
  void commandsRoundTrip() {
    assertThat(ALL)
        .allSatisfy(
            command -> assertThat(SessionCommand.decode(command.encode())).isEqualTo(command));
  }

  @Test
  void innerCommandIsTheOneThatDecodingFinds() {
    List<SessionCommand> commands = new ArrayList<>(ALL);
    commands.add(new Plain(new Close(7).encode()));
    commands.add(new Numbered(1, 128, 0, 127, Bytes.utf8("é")));
    for (SessionCommand command : commands) {
      Bytes encoded = command.encode();
      for (int i = 0; i < encoded.length(); i++) {
        assertInnerCommand(encoded.slice(0, i + 1));
        for (int octet : List.of(0, 5, 6, ClusterLevel.LATEST, ClusterLevel.TEST, 0x80)) {
          byte[] changed = encoded.toArray();
          changed[i] = (byte) octet;
          assertInnerCommand(Bytes.wrap(changed));
        }
      }
    }
  }

  private static void assertInnerCommand(Bytes encoded) {
    Bytes inner = SessionCommand.innerCommand(encoded);
    SessionCommand decoded;
    try {
      decoded = SessionCommand.decode(encoded);
    } catch (IllegalArgumentException malformed) {
      // Sessions.rejection keeps it out of the log, whatever its level.
      return;
    }
    assertThat(inner)
        .isEqualTo(
            switch (decoded) {
              case Plain plain -> plain.command();
              case Numbered numbered -> numbered.command();
              default -> null;
            });
  }

  @Test
  void plainCommandIsEncodedUnchanged() {
    Bytes command = Bytes.utf8("x = 1");
    assertThat(new Plain(command).encode()).isEqualTo(command);
  }

  @Test
  void wrapsPlainCommandThatStartsWithMarker() {
    Bytes command = new Close(7).encode();
    Plain plain = new Plain(command);
    assertThat(plain.encode()).isNotEqualTo(command);
    assertThat(SessionCommand.decode(plain.encode())).isEqualTo(plain);
  }

  @Test
  void overheadIsWithinDocumentedLimit() {
    Bytes command = Bytes.utf8("command");
    assertThat(new Numbered(-1, -1, -1, -1, command).encode().length())
        .isEqualTo(command.length() + SessionCommand.OVERHEAD_BYTES);
  }

  @Test
  void rejectsMalformedCommands() {
    Bytes open = new Open(SessionLimits.DEFAULT).encode();
    for (int end = 4; end < open.length(); end++) {
      Bytes cut = open.slice(0, end);
      assertThatThrownBy(() -> SessionCommand.decode(cut))
          .isInstanceOf(IllegalArgumentException.class);
    }
    byte[] longer = new byte[open.length() + 1];
    System.arraycopy(open.toArray(), 0, longer, 0, open.length());
    assertThatThrownBy(() -> SessionCommand.decode(Bytes.wrap(longer)))
        .hasMessageContaining("has 1 trailing bytes");
    byte[] kind = new Close(1).encode().toArray();
    kind[5] = 9;
    assertThatThrownBy(() -> SessionCommand.decode(Bytes.wrap(kind)))
        .hasMessageContaining("kind 9");
  }

  @Test
  void resultsRoundTrip() {
    List<SessionResult> all =
        List.of(
            new SessionResult.Opened(MOST),
            new SessionResult.Done(Bytes.EMPTY, false),
            new SessionResult.Done(Bytes.utf8("result"), true),
            new SessionResult.Rejected(SessionResult.Reason.EXPIRED),
            new SessionResult.Rejected(SessionResult.Reason.ACKNOWLEDGED),
            new SessionResult.Rejected(SessionResult.Reason.TOO_MANY_RESULTS),
            new SessionResult.Rejected(SessionResult.Reason.TOO_MANY_BYTES));
    assertThat(all)
        .allSatisfy(
            response -> assertThat(SessionResult.decode(response.encode())).isEqualTo(response));
    assertThatThrownBy(() -> SessionResult.decode(Bytes.EMPTY))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> SessionResult.decode(Bytes.wrap(new byte[] {3, 99})))
        .hasMessageContaining("reason 99");
  }

  @Test
  void validatesLimits() {
    assertThatThrownBy(() -> new SessionLimits(0, 1, 1024, 1024, 100))
        .hasMessageContaining("sessionsMax is 0");
    assertThatThrownBy(() -> new SessionLimits(1, 0, 1024, 1024, 100))
        .hasMessageContaining("resultsMax is 0");
    assertThatThrownBy(() -> new SessionLimits(1, 1, 1, 1024, 100))
        .hasMessageContaining("resultBytesMax is 1");
    assertThatThrownBy(() -> new SessionLimits(1, 1, 1024, 1024, 99))
        .hasMessageContaining("timeoutMillis is 99");
    assertThatThrownBy(() -> new SessionLimits(1, 1, 1024, 1, 100))
        .hasMessageContaining("bytesMax is 1");
  }
}
