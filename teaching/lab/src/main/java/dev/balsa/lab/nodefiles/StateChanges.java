package dev.balsa.lab.nodefiles;

import dev.balsa.core.Bytes;
import dev.balsa.kv.Commands;
import dev.balsa.kv.requests.AddRequest;
import dev.balsa.kv.requests.ControlRequest;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.LeaseRevokeRequest;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.PutSequentialRequest;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.requests.RequestOp;
import dev.balsa.kv.requests.TakeRequest;
import dev.balsa.kv.requests.TickRequest;
import dev.balsa.kv.requests.TxnRequest;
import dev.balsa.kv.responses.AddResponse;
import dev.balsa.kv.responses.ErrorResponse;
import dev.balsa.kv.responses.PutSequentialResponse;
import dev.balsa.kv.responses.RangeResponse;
import dev.balsa.kv.responses.Response;
import dev.balsa.kv.responses.TickResponse;
import dev.balsa.kv.responses.TxnResponse;
import dev.balsa.node.sessions.SessionCommand;
import dev.balsa.node.sessions.SessionResult;
import dev.balsa.server.events.CommandText;
import java.util.List;

/** Applies the effects of a store command to the {@link StateFields}. Stateless. */
final class StateChanges {
  private StateChanges() {}

  /** Updates the fields with a command and the result that the store returned for it. */
  static void apply(Bytes command, Bytes result, StateFields fields) {
    try {
      switch (SessionCommand.decode(command)) {
        case SessionCommand.Plain plain ->
            apply(
                Commands.decode(plain.command()).request(),
                Commands.decodeResponse(result),
                fields);
        case SessionCommand.Numbered numbered -> applyOnce(numbered.command(), result, fields);
        case SessionCommand.Open _, SessionCommand.Close _, SessionCommand.KeepAlive _ -> {}
      }
    } catch (IllegalArgumentException foreign) {
      // Not a command of the key-value store, so it changed nothing that the file shows.
      return;
    }
  }

  private static void applyOnce(Bytes command, Bytes result, StateFields fields) {
    if (SessionResult.decode(result) instanceof SessionResult.Done done && !done.repeated()) {
      apply(Commands.decode(command).request(), Commands.decodeResponse(done.result()), fields);
    }
  }

  private static void apply(Request request, Response response, StateFields fields) {
    if (response instanceof ErrorResponse) {
      return;
    }
    switch (request) {
      case LeaseRevokeRequest revoke -> fields.removeLeases(List.of(revoke.id()));
      case TickRequest tick -> fields.removeLeases(response.as(TickResponse.class).expired());
      case ControlRequest control -> {}
      case PutRequest put -> {
        if (!put.ignoreValue()) {
          fields.put(put.key(), CommandText.value(put.value()));
        }
        if (!put.ignoreLease()) {
          fields.attach(put.key(), put.lease());
        }
      }
      case PutSequentialRequest put ->
          fields.put(
              response.as(PutSequentialResponse.class).key(), CommandText.value(put.value()));
      case TakeRequest take -> {
        for (KeyValue element : response.as(RangeResponse.class).kvs()) {
          if (take.lease() == 0) {
            fields.remove(element.key());
          } else {
            fields.put(take.marker(element.key()), CommandText.value(take.holder()));
            fields.attach(take.marker(element.key()), take.lease());
          }
        }
      }
      case AddRequest add ->
          fields.put(add.key(), Long.toString(response.as(AddResponse.class).sum()));
      case DeleteRangeRequest delete -> {
        if (delete.rangeEnd().isEmpty()) {
          fields.remove(delete.key());
        } else {
          KeyRange range = KeyRange.of(delete.key(), delete.rangeEnd());
          fields.removeIf(range::contains);
        }
      }
      case TxnRequest txn -> {
        TxnResponse done = response.as(TxnResponse.class);
        List<RequestOp> operations = done.succeeded() ? txn.success() : txn.failure();
        for (int i = 0; i < operations.size(); i++) {
          apply(operations.get(i), done.responses().get(i), fields);
        }
      }
      case RangeRequest read -> {}
    }
  }
}
