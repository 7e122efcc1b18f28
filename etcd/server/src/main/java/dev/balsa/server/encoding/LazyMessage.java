package dev.balsa.server.encoding;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.AbstractList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A protobuf message with a field whose elements are created only while they are encoded. For small
 * pairs, the message objects of a range would take more memory than the store does. Immutable.
 */
public final class LazyMessage {
  private static final int REFERENCE_BYTES = 8;

  /** The memory of a small message object with its wrappers. */
  private static final int OBJECT_BYTES = 384;

  /** The memory of an element of a repeated field, without its data. */
  private static final int ELEMENT_BYTES = 160;

  private final Message others;
  private final @Nullable FieldDescriptor field;
  private final List<?> elements;
  private final long sizeBytes;
  private final long ownBytes;
  private final long sourceBytes;
  private final long sharedBytes;

  private LazyMessage(
      Message others,
      @Nullable FieldDescriptor field,
      List<?> elements,
      IntToLongFunction sizes,
      long ownBytes,
      long sourceBytes,
      long sharedBytes) {
    this.others = others;
    this.field = field;
    this.elements = elements;
    this.ownBytes = ownBytes;
    this.sourceBytes = sourceBytes;
    this.sharedBytes = sharedBytes;
    long bytes = others.getSerializedSize();
    if (field != null) {
      for (int i = 0; i < elements.size(); i++) {
        long length = sizes.applyAsLong(i);
        bytes += CodedOutputStream.computeTagSize(field.getNumber());
        bytes += CodedOutputStream.computeUInt64SizeNoTag(length) + length;
      }
    }
    this.sizeBytes = bytes;
  }

  /** Wraps a message that is already built. */
  public static LazyMessage of(Message message) {
    long ownBytes = (long) OBJECT_BYTES + message.getSerializedSize();
    if (message.getSerializedSize() > Part.WHOLE_BYTES_MAX) {
      for (Object value : message.getAllFields().values()) {
        ownBytes += value instanceof List<?> list ? (long) ELEMENT_BYTES * list.size() : 0;
      }
    }
    return new LazyMessage(message, null, List.of(), _ -> 0, ownBytes, 0, 0);
  }

  /**
   * Creates a message with a lazy field, in time proportional to the number of elements.
   *
   * @param others the other fields
   * @param number the number of the lazy field
   * @param count the number of elements, for each of which the source may hold eight bytes
   * @param create returns the {@link Message} or {@link ByteString} at an index of the source; it
   *     is called more than once for each, from any thread
   * @param sourceBytes the memory that the elements of the source retain
   */
  public static LazyMessage of(
      Message.Builder others, int number, int count, IntFunction<Object> create, long sourceBytes) {
    IntToLongFunction sizes = index -> sizeBytes(create.apply(index));
    return of(others, number, count, create, sizes, sourceBytes, 0);
  }

  /**
   * Like {@link #of(Message.Builder, int, int, IntFunction, long)}, but creates no element yet.
   *
   * @param sizes returns the size of the element at an index, in protobuf's wire format
   * @param sharedBytes see {@link #sharedBytes}
   */
  public static LazyMessage of(
      Message.Builder others,
      int number,
      int count,
      IntFunction<Object> create,
      IntToLongFunction sizes,
      long sourceBytes,
      long sharedBytes) {
    List<Object> elements =
        new AbstractList<>() {
          @Override
          public Object get(int index) {
            return create.apply(index);
          }

          @Override
          public int size() {
            return count;
          }
        };
    long ownBytes = OBJECT_BYTES + (long) REFERENCE_BYTES * count;
    return new LazyMessage(
        others.build(), field(others, number), elements, sizes, ownBytes, sourceBytes, sharedBytes);
  }

  /**
   * Creates a message whose given field holds lazy messages: exactly one, unless it is repeated.
   */
  public static LazyMessage nesting(Message.Builder others, int number, List<LazyMessage> nested) {
    long ownBytes = OBJECT_BYTES;
    long sourceBytes = 0;
    long sharedBytes = 0;
    for (LazyMessage each : nested) {
      ownBytes += each.ownBytes;
      sourceBytes += each.sourceBytes;
      sharedBytes += each.sharedBytes;
    }
    IntToLongFunction sizes = index -> nested.get(index).sizeBytes;
    return new LazyMessage(
        others.build(), field(others, number), nested, sizes, ownBytes, sourceBytes, sharedBytes);
  }

  private static FieldDescriptor field(Message.Builder message, int number) {
    return message.getDescriptorForType().findFieldByNumber(number);
  }

  private static long sizeBytes(Object element) {
    return element instanceof Message message
        ? message.getSerializedSize()
        : ((ByteString) element).size();
  }

  /** Returns the size in protobuf's wire format. */
  public long sizeBytes() {
    return sizeBytes;
  }

  /** Returns the memory that this message occupies, without the elements of its sources. */
  public long ownBytes() {
    return ownBytes;
  }

  /** Returns the memory of the elements of its sources, which it may share with the store. */
  public long sourceBytes() {
    return sourceBytes;
  }

  /** Returns the part of {@link #sourceBytes} that it shares even with a store that has tables. */
  public long sharedBytes() {
    return sharedBytes;
  }

  /** Creates all elements and returns the whole message. Intended for small messages. */
  public Message build() {
    if (field == null || elements.isEmpty()) {
      return others;
    }
    Message.Builder whole = others.toBuilder();
    for (Object element : elements) {
      Object value = element instanceof LazyMessage lazy ? lazy.build() : element;
      if (field.isRepeated()) {
        whole.addRepeatedField(field, value);
      } else {
        whole.setField(field, value);
      }
    }
    return whole.build();
  }

  /**
   * Returns one part for each field that is set, in the order of the field numbers.
   *
   * @param whole formats a message that has only one field, of a type that is never large
   * @param split formats the values of a field of messages, bytes or strings
   */
  List<Part> parts(Function<Message, Part> whole, FieldFormat split) {
    Map<FieldDescriptor, Object> fields = new TreeMap<>(others.getAllFields());
    if (field != null && !elements.isEmpty()) {
      fields.put(field, field.isRepeated() ? elements : elements.getFirst());
    }
    return fields.entrySet().stream()
        .map(each -> part(each.getKey(), each.getValue(), whole, split))
        .toList();
  }

  private Part part(
      FieldDescriptor key, Object value, Function<Message, Part> whole, FieldFormat split) {
    boolean mayBeLarge =
        switch (key.getType()) {
          case MESSAGE -> !key.isMapField();
          case BYTES, STRING -> true;
          default -> false;
        };
    return mayBeLarge
        ? split.of(key, value instanceof List<?> values ? values : List.of(value))
        : whole.apply(others.newBuilderForType().setField(key, value).build());
  }

  /** Formats the values of one field. */
  interface FieldFormat {
    Part of(FieldDescriptor field, List<?> values);
  }
}
