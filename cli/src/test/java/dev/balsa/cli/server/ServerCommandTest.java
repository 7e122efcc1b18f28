package dev.balsa.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerCommandTest {
  @ParameterizedTest
  @CsvSource({
    "etcd, true",
    "etcd --name m1 --data-dir=data --backend-batch-limit=1, true",
    "node --snapshot-kept=0, false",
    "etcd --help, false",
    "etcd -h, false",
    "etcd --debug, false",
    "etcd @flags.txt, false",
    "etcd --nmae=m1, false",
    "put --name=m1, false",
  })
  void onlyServerFlagsBypassPicocli(String command, boolean expected) {
    assertThat(ServerCommand.hasOnlyServerFlags(List.of(command.split(" ", -1))))
        .isEqualTo(expected);
  }
}
