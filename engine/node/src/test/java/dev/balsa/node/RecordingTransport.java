package dev.balsa.node;

import dev.balsa.core.Message;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** A transport that only records the sent messages, in order with the test's other records. */
public final class RecordingTransport implements Transport {
  public final Set<Long> unreachable = new HashSet<>();
  private final List<Object> record;

  /** A sent message and its receiver. */
  public record Sent(long to, PeerMessage message) {}

  public RecordingTransport(List<Object> record) {
    this.record = record;
  }

  public RecordingTransport() {
    this(new ArrayList<>());
  }

  /** Returns the record of a sent consensus message. */
  public static Sent sent(Message message) {
    return new Sent(message.to(), new PeerMessage.Consensus(message));
  }

  /** Returns the messages sent since the last call. */
  public List<Object> taken() {
    List<Object> all = List.copyOf(record);
    record.clear();
    return all;
  }

  @Override
  public void start(Receiver receiver) {}

  @Override
  public void send(long to, PeerMessage message) {
    record.add(new Sent(to, message));
  }

  @Override
  public boolean isConnected(long member) {
    return !unreachable.contains(member);
  }

  @Override
  public void close() {}
}
