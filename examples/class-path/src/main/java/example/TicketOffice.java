package example;

import dev.balsa.Balsa;
import dev.balsa.recipes.DistributedDeque;
import java.nio.file.Path;

/** Sells seats. Each seat is sold only once, regardless of which member handles the request. */
final class TicketOffice {
  private final DistributedDeque<String> seats;

  TicketOffice(Balsa member) {
    seats = member.deque("seats", String.class);
  }

  void offer(String seat) {
    seats.add(seat);
  }

  /** Returns the next seat, or null if all are sold. */
  String sell() {
    return seats.pollFirst();
  }

  /** Runs three members in one process for brevity. Normally each has its own process. */
  public static void main(String[] args) {
    var cluster = Balsa.builder().members("127.0.0.1:8000", "127.0.0.1:8001", "127.0.0.1:8002");
    try (var one = cluster.directory(Path.of("target/data/1")).id(1).start();
        var two = cluster.directory(Path.of("target/data/2")).id(2).start();
        var three = cluster.directory(Path.of("target/data/3")).id(3).start()) {
      new TicketOffice(one).offer("row 1, seat 1");
      System.out.println("Sold: " + new TicketOffice(two).sell());
      System.out.println("Left: " + new TicketOffice(three).sell());
    }
  }
}
