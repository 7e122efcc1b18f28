package example;

import dev.balsa.Balsa;
import dev.balsa.ReplicatedList;
import java.nio.file.Path;

/** Sells seats. Each seat is sold only once, regardless of which member handles the request. */
final class TicketOffice {
  private final ReplicatedList<String> seats;

  TicketOffice(Balsa member) {
    seats = member.list("seats", String.class);
  }

  void offer(String seat) {
    seats.add(seat);
  }

  /** Returns the next seat, or null if all are sold. */
  String sell() {
    return seats.removeFirst();
  }

  /** Runs three members in one process for brevity. Normally each has its own process. */
  public static void main(String[] args) {
    var cluster = Balsa.cluster("127.0.0.1:8000", "127.0.0.1:8001", "127.0.0.1:8002");
    try (var one = cluster.directory(Path.of("target/data/1")).start(1);
        var two = cluster.directory(Path.of("target/data/2")).start(2);
        var three = cluster.directory(Path.of("target/data/3")).start(3)) {
      new TicketOffice(one).offer("row 1, seat 1");
      System.out.println("Sold: " + new TicketOffice(two).sell());
      System.out.println("Left: " + new TicketOffice(three).sell());
    }
  }
}
