package dev.balsa.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testing.Await;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

class AsyncOutputStreamTest {

  @Test
  void blockedConsoleDropsAndCountsWholeLinesWithoutBlocking() throws Exception {
    CountDownLatch moves = new CountDownLatch(1);
    ByteArrayOutputStream shown = new ByteArrayOutputStream();
    OutputStream console =
        new OutputStream() {
          @Override
          public void write(int value) {
            throw new AssertionError("byte by byte");
          }

          @Override
          public void write(byte[] bytes) {
            try {
              moves.await();
            } catch (InterruptedException e) {
              throw new AssertionError(e);
            }
            shown.writeBytes(bytes);
          }
        };
    String text = "é".repeat(499) + "x";
    int fit = AsyncOutputStream.BUFFERED_BYTES_MAX / 1_000;
    try (PrintStream out =
        new PrintStream(new AsyncOutputStream("test", console), true, StandardCharsets.UTF_8)) {
      for (int i = 0; i < fit + 7; i++) {
        out.print(text);
        out.print('\n');
      }
      out.print("the end");
      moves.countDown();
    }
    Await.until("the end", () -> shown.toString(StandardCharsets.UTF_8).endsWith("the end"));
    List<String> lines = shown.toString(StandardCharsets.UTF_8).lines().toList();
    assertThat(lines).hasSize(fit + 2);
    assertThat(lines.subList(0, fit)).containsOnly(text);
    assertThat(lines.subList(fit, fit + 2))
        .containsExactly("balsa: dropped 7 log lines: console is blocked", "the end");
  }
}
