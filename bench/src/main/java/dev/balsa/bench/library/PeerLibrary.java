package dev.balsa.bench.library;

import dev.balsa.bench.framework.Benchmark;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A library, or a configuration of Balsa, that {@code bin/bench peers} measures. */
enum PeerLibrary {
  BALSA("Balsa"),
  BALSA_WITHOUT_SNAPSHOTS("Balsa without snapshots"),
  BALSA_WITH_TLS("Balsa with TLS"),
  JGROUPS("JGroups-raft"),
  JRAFT("SOFAJRaft");

  static final Path MODULES = Benchmark.CHECKOUT.resolve("bench/peers");

  private final String title;

  PeerLibrary(String title) {
    this.title = title;
  }

  String title() {
    return title;
  }

  boolean isBalsa() {
    return this != JGROUPS && this != JRAFT;
  }

  /** Returns the class path, the main class and its arguments. */
  List<String> program(Path directory) throws IOException {
    return switch (this) {
      case BALSA, BALSA_WITHOUT_SNAPSHOTS, BALSA_WITH_TLS ->
          List.of(
              System.getProperty("java.class.path"),
              BalsaContestant.class.getName(),
              directory.toString(),
              String.valueOf(this != BALSA_WITHOUT_SNAPSHOTS),
              String.valueOf(this == BALSA_WITH_TLS));
      case JGROUPS -> module("jgroups", "JgroupsMember", directory);
      case JRAFT -> module("jraft", "JraftMember", directory);
    };
  }

  private static List<String> module(String name, String mainClass, Path directory)
      throws IOException {
    Path target = MODULES.resolve(name).resolve("target");
    return List.of(
        target.resolve("classes")
            + File.pathSeparator
            + Files.readString(target.resolve("class-path")).strip(),
        "dev.balsa.bench." + name + "." + mainClass,
        directory.toString());
  }
}
