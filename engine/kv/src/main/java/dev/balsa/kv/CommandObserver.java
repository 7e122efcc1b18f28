package dev.balsa.kv;

import dev.balsa.kv.codec.Command;
import dev.balsa.kv.responses.Response;

/** Observes the commands that a {@link Store} applies, including those that it rejects. */
public interface CommandObserver {
  /** Called on the applier thread; must not block. If it throws an exception, the member stops. */
  void applied(Command command, Response response, StoreView before, StoreView after);
}
