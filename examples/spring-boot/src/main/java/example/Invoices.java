package example;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import dev.balsa.Balsa;
import dev.balsa.recipes.DistributedCounter;
import dev.balsa.recipes.DistributedLock;
import dev.balsa.recipes.Hold;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** Numbers invoices, and records them in a ledger that one instance at a time may write. */
@SpringBootApplication
@EnableScheduling
@RestController
public class Invoices {
  private final Balsa balsa;
  private final DistributedLock lock;
  private final DistributedCounter numbers;
  private final Path ledger;

  Invoices(Balsa balsa, @Value("${ledger}") String ledger) {
    this.balsa = balsa;
    this.lock = balsa.lock("ledger");
    this.numbers = balsa.counter("invoices");
    this.ledger = Path.of(ledger);
  }

  public static void main(String[] args) {
    SpringApplication.run(Invoices.class, args);
  }

  @PostMapping("/invoices")
  long create(@RequestParam(defaultValue = "0") long delay)
      throws IOException, InterruptedException {
    try (Hold hold = lock.acquire()) {
      write(hold, "begin invoice");
      Thread.sleep(delay); // milliseconds in which you can pause the instance
      long number = nextNumber(hold);
      write(hold, "end invoice " + number);
      return number;
    }
  }

  long nextNumber(Hold hold) {
    return balsa.transaction(tx -> {
      tx.require(hold); // fails if the lock has passed to another instance
      return numbers.within(tx).addAndGet(1);
    });
  }

  @Scheduled(initialDelay = 5000, fixedDelay = 5000)
  void audit() throws IOException, InterruptedException {
    try (Hold hold = lock.acquire()) {
      write(hold, "begin audit");
      Thread.sleep(500); // stands in for slow work
      write(hold, "end audit");
    }
  }

  private void write(Hold hold, String text) throws IOException {
    String line = hold.token() + " " + ProcessHandle.current().pid() + " " + text + "\n";
    Files.writeString(ledger, line, CREATE, APPEND);
  }
}
