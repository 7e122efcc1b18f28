package dev.balsa.server.rpc;

import com.google.protobuf.Descriptors;
import com.google.protobuf.Message;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;

/**
 * A method of etcd's API that this server serves, with its counters. Safe for use by many threads.
 */
public final class RpcMethod {
  /** The kinds of methods; in lower case they are the values of the label {@code grpc_type}. */
  public enum Type {
    UNARY,
    SERVER_STREAM,
    BIDI_STREAM
  }

  /** The codes of gRPC are 0 to one less than this. */
  public static final int CODES = 17;

  private static final Set<String> DIAGNOSTICS =
      Set.of("Admin/Status", "Admin/Explain", "Admin/Members");

  private final Descriptors.MethodDescriptor descriptor;
  private final String name;
  private final Message prototype;
  final BiConsumer<Call, Message> handler;
  final LongAdder started = new LongAdder();
  final AtomicLongArray handled = new AtomicLongArray(CODES);

  RpcMethod(
      Descriptors.MethodDescriptor descriptor,
      Message prototype,
      BiConsumer<Call, Message> handler) {
    this.descriptor = descriptor;
    this.name = descriptor.getService().getName() + "/" + descriptor.getName();
    this.prototype = prototype;
    this.handler = handler;
  }

  /** The method of a name such as {@code KV/Put}, from the protobuf file of its request. */
  public static Descriptors.MethodDescriptor describe(String name, Message request) {
    return request.getDescriptorForType().getFile().getServices().stream()
        .flatMap(service -> service.getMethods().stream())
        .filter(method -> name.equals(method.getService().getName() + "/" + method.getName()))
        .filter(method -> method.getInputType().equals(request.getDescriptorForType()))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "no method " + name + " takes a " + request.getDescriptorForType().getName()));
  }

  /** Service and method without the package, such as {@code KV/Put}. */
  public String name() {
    return name;
  }

  /** Returns whether the method belongs to {@code balsa.Admin}. */
  public boolean isAdmin() {
    return name.startsWith("Admin/");
  }

  /**
   * Returns whether operators need the method to diagnose a member that cannot serve. Such a method
   * reveals no keys.
   */
  public boolean isDiagnostic() {
    return DIAGNOSTICS.contains(name);
  }

  public Descriptors.MethodDescriptor descriptor() {
    return descriptor;
  }

  /** The empty request. */
  public Message prototype() {
    return prototype;
  }

  public Type type() {
    if (descriptor.isClientStreaming()) {
      return Type.BIDI_STREAM;
    }
    return descriptor.isServerStreaming() ? Type.SERVER_STREAM : Type.UNARY;
  }

  /** Calls that have begun, as gRPC or as JSON. */
  public long started() {
    return started.sum();
  }

  /** Calls that have ended with a code of gRPC. */
  public long handled(int code) {
    return handled.get(code);
  }
}
