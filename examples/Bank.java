import dev.balsa.Balsa;
import dev.balsa.Machine;
import java.nio.file.Path;
import java.util.*;

/** Accounts that never fall below zero. */
class Bank implements Machine<Bank.Command, Boolean, Map<String, Long>> {
  sealed interface Command {}

  record Deposit(String account, long cents) implements Command {}

  record Transfer(String from, String to, long cents) implements Command {
    Transfer { // a command that fails this check never enters the log
      if (from == null || to == null || cents <= 0) {
        throw new IllegalArgumentException("invalid transfer");
      }
    }
  }

  private final Map<String, Long> accounts = new TreeMap<>();

  public Boolean apply(Command command) {
    return switch (command) {
      case Deposit d -> add(d.account(), d.cents());
      case Transfer t -> add(t.from(), -t.cents()) && add(t.to(), t.cents());
    };
  }

  private boolean add(String account, long cents) {
    long sum = accounts.getOrDefault(account, 0L) + cents;
    if (sum >= 0) {
      accounts.put(account, sum);
    }
    return sum >= 0;
  }

  long total() {
    return accounts.values().stream().mapToLong(Long::longValue).sum();
  }

  public Map<String, Long> save() { // for a snapshot
    return accounts;
  }

  public void load(Map<String, Long> saved) {
    accounts.putAll(saved);
  }

  public static void main(String[] args) {
    var builder = Balsa.builder().machine(Bank::new);
    builder.members("127.0.0.1:8000", "127.0.0.1:8001", "127.0.0.1:8002");
    try (var one = builder.directory(Path.of("data/bank-1")).id(1).start();
        var two = builder.directory(Path.of("data/bank-2")).id(2).start();
        var three = builder.directory(Path.of("data/bank-3")).id(3).start()) {
      one.machine(Bank.class).apply(new Deposit("ann", 500));
      boolean done = two.machine(Bank.class).apply(new Transfer("ann", "bob", 200));
      System.out.println(done + " " + three.machine(Bank.class).read(Bank::total));
    }
  }
}
