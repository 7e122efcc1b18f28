import dev.balsa.Balsa;
import java.nio.file.Path;

/** Starts three members in one JVM. In production, each member runs in a separate process. */
class HelloWorld {
  public static void main(String[] args) {
    var cluster = Balsa.cluster("127.0.0.1:8000", "127.0.0.1:8001", "127.0.0.1:8002");

    try (var one = cluster.directory(Path.of("data/1")).start(1);
        var two = cluster.directory(Path.of("data/2")).start(2);
        var three = cluster.directory(Path.of("data/3")).start(3)) {

      one.map("greetings", String.class).put("hello", "world");
      two.close(); // the other two are still a majority
      System.out.println(three.map("greetings", String.class).get("hello"));
    }
  }
}
