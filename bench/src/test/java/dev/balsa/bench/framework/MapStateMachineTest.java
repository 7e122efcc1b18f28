package dev.balsa.bench.framework;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Bytes;
import dev.balsa.node.FrozenState;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class MapStateMachineTest {
  private static MapStateMachine withKeys(long... keys) {
    MapStateMachine machine = new MapStateMachine(true);
    for (long key : keys) {
      machine.apply(Bytes.wrap(MapStateMachine.command(key, 0, 32)));
    }
    return machine;
  }

  @Test
  void restoreReplacesContentsWithThoseAtTimeOfSnapshot() throws IOException {
    MapStateMachine machine = withKeys(1, 2);
    FrozenState frozen = machine.snapshot();
    machine.apply(Bytes.wrap(MapStateMachine.command(3, 0, 32)));
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    frozen.writeTo(file);
    machine.restore(new ByteArrayInputStream(file.toByteArray()));
    assertThat(machine.agreesWith(withKeys(1, 2))).isTrue();
    assertThat(machine.snapshots()).isEqualTo(1);
  }

  @Test
  void snapshotsAreOptional() {
    assertThat(new MapStateMachine().freeze()).isNull();
    assertThat(withKeys().freeze()).isNotNull();
  }
}
