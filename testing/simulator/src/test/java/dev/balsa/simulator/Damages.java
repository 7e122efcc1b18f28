package dev.balsa.simulator;

import dev.balsa.simulator.disk.Damage;
import java.util.Arrays;
import java.util.List;

/** The kinds of disk corruption, by the names that scenarios use. */
public final class Damages {
  private Damages() {}

  public static List<String> names() {
    return Arrays.stream(Damage.values()).map(Enum::name).toList();
  }
}
