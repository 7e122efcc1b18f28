package dev.balsa.golden;

import dev.balsa.core.ByteWriter;
import dev.balsa.core.Bytes;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.kv.Commands;
import dev.balsa.kv.StoreLimits;
import dev.balsa.kv.codec.Origin;
import dev.balsa.kv.codec.RequestCodec;
import dev.balsa.kv.requests.Caller;
import dev.balsa.kv.requests.CompactionRequest;
import dev.balsa.kv.requests.Request;
import dev.balsa.node.sessions.SessionCommand;
import java.util.ArrayList;
import java.util.List;

/** Builds a log whose entries have names. It depends on no default, because defaults may change. */
final class Script {
  static final StoreLimits LIMITS = limits(1 << 20, 100_000);

  final int level;
  final List<Entry> entries = new ArrayList<>();
  final List<String> names = new ArrayList<>();
  private long term;

  Script(int level) {
    this.level = level;
    startTerm();
  }

  static StoreLimits limits(int responseBytesMax, long visitedKeysMax) {
    return new StoreLimits(
        1024,
        1024,
        4096,
        128,
        1 << 24,
        1 << 24,
        responseBytesMax,
        visitedKeysMax,
        1 << 22,
        1 << 23);
  }

  void startTerm() {
    startTerm(term + 1);
  }

  void startTerm(long newTerm) {
    term = newTerm;
    append("new term", EntryKind.NO_OP, Bytes.EMPTY);
  }

  void add(String name, Request request) {
    add(name, request, LIMITS);
  }

  void add(String name, Request request, StoreLimits limits) {
    add(name, command(request, limits, Caller.TRUSTED, 0, Origin.UNKNOWN));
  }

  void add(String name, Request request, Caller caller) {
    add(name, command(request, LIMITS, caller, 0, Origin.UNKNOWN));
  }

  /** Returns the index of the entry. */
  long add(String name, SessionCommand command) {
    add(name, command.encode());
    return entries.size();
  }

  void add(String name, Bytes command) {
    append(name, EntryKind.COMMAND, command);
  }

  void append(String name, EntryKind kind, Bytes payload) {
    entries.add(new Entry(entries.size() + 1, term, kind, payload));
    names.add(entries.size() + " " + name);
  }

  Bytes command(Request request) {
    return command(request, LIMITS, Caller.TRUSTED, 0, Origin.UNKNOWN);
  }

  /** Also encodes requests that a member would reject before it proposes them. */
  Bytes command(Request request, StoreLimits limits, Caller caller, long waiterId, Origin origin) {
    Request valid = new CompactionRequest(1);
    Bytes model = Commands.encode(level, valid, limits, caller, waiterId, origin);
    Bytes head = model.slice(0, model.length() - body(valid).length());
    return new ByteWriter(64).raw(head).raw(body(request)).written();
  }

  private static Bytes body(Request request) {
    ByteWriter out = new ByteWriter(64);
    RequestCodec.write(request, out);
    return out.written();
  }
}
