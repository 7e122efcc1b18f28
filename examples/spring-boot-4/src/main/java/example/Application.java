package example;

import dev.balsa.Balsa;
import dev.balsa.recipes.DistributedCounter;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** Counts visits across all members. */
@SpringBootApplication
public class Application {
  public static void main(String[] args) {
    SpringApplication.run(Application.class, args);
  }

  @RestController
  static class Visits {
    private final DistributedCounter visits;

    Visits(Balsa balsa) {
      visits = balsa.counter("visits");
    }

    @PostMapping("/visits")
    long visit() {
      return visits.add(1);
    }
  }
}
