package dev.balsa.server.admin;

import dev.balsa.Member;
import dev.balsa.core.MembershipTarget;
import dev.balsa.core.json.JsonWriter;
import dev.balsa.log.directory.MemberId;
import dev.balsa.node.MembershipView;
import dev.balsa.server.client.StatusJson;
import dev.balsa.server.error.ApiError;
import dev.balsa.server.error.Reply;
import dev.balsa.server.json.JsonException;
import dev.balsa.server.json.JsonValue;
import dev.balsa.server.rpc.ServedMember;
import dev.balsa.server.transport.HttpExchange;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The members and their changes, transfers of leadership, snapshots. */
public final class MemberService {
  /** A longer body, in bytes, is not parsed: its tree could take fifty times as much memory. */
  private static final int BODY_BYTES_MAX = 16 << 10;

  /*
   * Changes and transfers are taken in by the leader alone. Any other member refuses them with
   * "unavailable", and certain that nothing happened, so clients go on to the next endpoint.
   */
  private final ServedMember member;

  public MemberService(ServedMember member) {
    this.member = member;
  }

  public void list(HttpExchange exchange) {
    exchange.answer(Reply.ok(StatusJson.writeMembers(member.replica().status().members())));
  }

  public void add(HttpExchange exchange) {
    change(
        exchange,
        asked -> {
          long id = known(id(asked, "id"));
          String address = address(asked, id);
          return asked.get("learner").isTrue()
              ? now -> now.withLearner(id, address)
              : now -> withVoter(now, id, address);
        });
  }

  private static MembershipTarget withVoter(MembershipTarget now, long id, String address) {
    if (now.voters().contains(id)) {
      throw new IllegalArgumentException(
          "member "
              + MemberId.text(id)
              + " is a voter already; if it has lost its data, start it with --rejoin, and if its"
              + " address is another one, use 'balsa member move'");
    }
    return now.withVoter(id, address);
  }

  public void promote(HttpExchange exchange) {
    change(
        exchange,
        asked -> {
          long id = known(id(asked, "id"));
          return now -> {
            if (!now.learners().contains(id)) {
              throw new IllegalArgumentException("member " + id + " is no learner");
            }
            return now.withVoter(id, "");
          };
        });
  }

  public void remove(HttpExchange exchange) {
    change(
        exchange,
        asked -> {
          long id = known(id(asked, "id"));
          return now -> now.without(id);
        });
  }

  public void replace(HttpExchange exchange) {
    change(
        exchange,
        asked -> {
          long id = known(id(asked, "id"));
          long by = id(asked, "by");
          String address = address(asked, by);
          return now -> now.replacing(id, by, address);
        });
  }

  public void move(HttpExchange exchange) {
    change(
        exchange,
        asked -> {
          long id = known(id(asked, "id"));
          String address = address(asked, id);
          return now -> now.at(id, address);
        });
  }

  public void transfer(HttpExchange exchange) {
    JsonValue asked = body(exchange);
    if (asked == null) {
      return;
    }
    long to;
    try {
      to = known(asked.get("to").number());
    } catch (JsonException wrong) {
      refuse(exchange, wrong);
      return;
    }
    if (!exchange.propose()) {
      return;
    }
    member
        .replica()
        .transferLeadership(to)
        .whenCompleteAsync(
            (leader, failure) -> {
              if (failure != null) {
                exchange.fail(failure);
              } else {
                exchange.answer(Reply.ok(new JsonWriter().number("leader", leader).end()));
              }
            },
            exchange.executor());
  }

  public void snapshot(HttpExchange exchange) {
    if (!exchange.propose()) {
      return;
    }
    member
        .replica()
        .takeSnapshot()
        .whenCompleteAsync(
            (index, failure) -> {
              if (failure != null) {
                exchange.fail(failure);
              } else {
                exchange.answer(Reply.ok(new JsonWriter().number("index", index).end()));
              }
            },
            exchange.executor());
  }

  private interface Reading {
    UnaryOperator<MembershipTarget> change(JsonValue asked);
  }

  private void change(HttpExchange exchange, Reading reading) {
    JsonValue asked = body(exchange);
    if (asked == null) {
      return;
    }
    UnaryOperator<MembershipTarget> change;
    try {
      change = reading.change(asked);
    } catch (JsonException | IllegalArgumentException wrong) {
      refuse(exchange, wrong);
      return;
    }
    if (!exchange.propose()) {
      return;
    }
    CompletableFuture<MembershipView> done = member.replica().changeMembers(change);
    done.whenCompleteAsync(
        (members, failure) -> {
          if (failure != null) {
            exchange.fail(failure);
          } else {
            exchange.answer(Reply.ok(StatusJson.writeMembers(members)));
          }
        },
        exchange.executor());
  }

  private static @Nullable JsonValue body(HttpExchange exchange) {
    try {
      if (exchange.asked().body().length() > BODY_BYTES_MAX) {
        throw new JsonException("it is longer than " + BODY_BYTES_MAX + " bytes");
      }
      return JsonValue.parse(exchange.asked().body().utf8());
    } catch (JsonException wrong) {
      refuse(exchange, wrong);
      return null;
    }
  }

  private static void refuse(HttpExchange exchange, RuntimeException wrong) {
    exchange.answer(ApiError.of(ApiError.INVALID_ARGUMENT, "balsa: " + wrong.getMessage()));
  }

  private static long id(JsonValue asked, String name) {
    long id = asked.get(name).number();
    if (id < 1) {
      throw new IllegalArgumentException(name + " must be the number of a member, from 1");
    }
    return id;
  }

  /** People name a member by its number, also when its data directory is a later one. */
  private long known(long id) {
    for (long each : member.replica().status().members().configuration().members()) {
      if (MemberId.isSameNumber(each, id)) {
        return each;
      }
    }
    return id;
  }

  private static String address(JsonValue asked, long id) {
    return Member.of(id, asked.get("address").text()).address();
  }
}
