package example;

import dev.balsa.Balsa;
import dev.balsa.exception.RequestFailedException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Scanner;

/** Runs one worker with an embedded member, and submits each line of its input as a job. */
public final class Main {
  private Main() {}

  public static void main(String[] args) {
    if (args.length < 1) {
      System.err.println("Arguments: ID [ADDRESSES], with a different ID from 1 to 3 per process");
      System.exit(2);
    }
    String members = args.length > 1 ? args[1] : "127.0.0.1:8000,127.0.0.1:8001,127.0.0.1:8002";
    try (Balsa balsa =
        Balsa.builder()
            .members(members.split(","))
            .id(Integer.parseInt(args[0]))
            .directory(Path.of("target/data", args[0]))
            .leaseTtl(Duration.ofSeconds(3)) // how long the shards of a dead worker stay idle
            .start()) {
      Thread.ofPlatform().daemon().start(() -> submitInput(balsa));
      Scheduler.start(balsa, "worker-" + args[0], Main::handle).join();
    }
  }

  private static void handle(String job, int attempt) {
    if (job.startsWith("flaky") && attempt == 1) {
      throw new IllegalStateException(job + " fails once");
    }
    System.out.println("Handled: " + job);
  }

  private static void submitInput(Balsa balsa) {
    for (Scanner input = new Scanner(System.in, StandardCharsets.UTF_8); input.hasNextLine(); ) {
      String job = input.nextLine();
      try {
        Scheduler.submit(balsa, job);
        System.out.println("Submitted: " + job);
      } catch (RequestFailedException failure) {
        System.out.println("Not confirmed: " + job + " (" + failure.getMessage() + ")");
      }
    }
  }
}
