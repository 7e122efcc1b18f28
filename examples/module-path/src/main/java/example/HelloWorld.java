package example;

import dev.balsa.Balsa;
import java.nio.file.Path;

/** Runs three members in one process for brevity. Normally each has its own process. */
final class HelloWorld {
  private HelloWorld() {}

  public static void main(String[] args) {
    System.out.println(
        greet(Path.of("target/data"), "127.0.0.1:8000", "127.0.0.1:8001", "127.0.0.1:8002"));
  }

  /** Writes through one member and reads through another. */
  static String greet(Path data, String... addresses) {
    var cluster = Balsa.builder().members(addresses);
    try (var one = cluster.directory(data.resolve("1")).id(1).start();
        var two = cluster.directory(data.resolve("2")).id(2).start();
        var three = cluster.directory(data.resolve("3")).id(3).start()) {
      one.map("greetings", String.class).put("hello", "world");
      two.close(); // the remaining two members are still a majority
      return three.map("greetings", String.class).get("hello");
    }
  }
}
