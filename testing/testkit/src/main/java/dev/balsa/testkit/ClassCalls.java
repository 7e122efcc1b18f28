package dev.balsa.testkit;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Extracts the calls made by each method of a class file, including calls through method references
 * and lambdas (Java Virtual Machine Specification, chapters 4 and 6).
 *
 * <p>It parses the file itself, because Java 21 has no API for that.
 */
final class ClassCalls {
  /*
   * The JDK's class-file API requires Java 24, but this code must run on 21. It parses only the
   * constants that name methods and the instructions that refer to them.
   */

  /**
   * A method reference.
   *
   * @param owner the declaring class, such as {@code java/time/Instant}
   * @param name the method name, or {@code <init>} for a constructor
   * @param descriptor the method descriptor, such as {@code ()Ljava/time/Instant;}
   */
  record Method(String owner, String name, String descriptor) {}

  private static final int UTF8 = 1;
  private static final int INTEGER = 3;
  private static final int FLOAT = 4;
  private static final int LONG = 5;
  private static final int DOUBLE = 6;
  private static final int FIELD = 9;
  private static final int INTERFACE_METHOD = 11;
  private static final int NAME_AND_TYPE = 12;
  private static final int METHOD_HANDLE = 15;
  private static final int DYNAMIC = 17;
  private static final int INVOKE_DYNAMIC = 18;

  /**
   * A constant pool entry: a string, or up to two numbers that are usually pool indexes.
   *
   * @param kind the entry's tag
   */
  private record Constant(int kind, int first, int second, String text) {}

  private final DataInputStream in;
  private final List<@Nullable Constant> constants = new ArrayList<>();
  private final Map<Method, byte[]> code = new HashMap<>();

  /** The constant pool indexes of each bootstrap method's arguments. */
  private final List<int[]> bootstraps = new ArrayList<>();

  private ClassCalls(InputStream in) {
    this.in = new DataInputStream(in);
  }

  /** Returns the methods called by each method of a class. */
  static Map<Method, List<Method>> read(InputStream classFile) throws IOException {
    ClassCalls calls = new ClassCalls(classFile);
    calls.readClass();
    Map<Method, List<Method>> all = new HashMap<>();
    calls.code.forEach((method, code) -> all.put(method, calls.calls(code)));
    return all;
  }

  private void readClass() throws IOException {
    in.readInt(); // the magic number
    in.readInt(); // the version
    readConstants();
    in.readUnsignedShort(); // access
    String owner = text(constant(in.readUnsignedShort()).first());
    in.readUnsignedShort(); // the superclass
    in.skipNBytes(2L * in.readUnsignedShort()); // interfaces
    for (int members = 0; members < 2; members++) { // fields, then methods
      for (int left = in.readUnsignedShort(); left > 0; left--) {
        in.readUnsignedShort(); // access
        Method member =
            new Method(owner, text(in.readUnsignedShort()), text(in.readUnsignedShort()));
        readAttributes(member);
      }
    }
    readAttributes(new Method(owner, "", ""));
  }

  private void readConstants() throws IOException {
    int count = in.readUnsignedShort();
    constants.add(null);
    while (constants.size() < count) {
      int kind = in.readUnsignedByte();
      constants.add(
          switch (kind) {
            case UTF8 -> new Constant(kind, 0, 0, in.readUTF());
            case INTEGER, FLOAT -> new Constant(kind, in.readInt(), 0, "");
            case LONG, DOUBLE -> new Constant(kind, in.readInt(), in.readInt(), "");
            case METHOD_HANDLE ->
                new Constant(kind, in.readUnsignedByte(), in.readUnsignedShort(), "");
            case FIELD, FIELD + 1, INTERFACE_METHOD, NAME_AND_TYPE, DYNAMIC, INVOKE_DYNAMIC ->
                new Constant(kind, in.readUnsignedShort(), in.readUnsignedShort(), "");
            default -> new Constant(kind, in.readUnsignedShort(), 0, "");
          });
      if (kind == LONG || kind == DOUBLE) {
        constants.add(null);
      }
    }
  }

  private void readAttributes(Method of) throws IOException {
    for (int left = in.readUnsignedShort(); left > 0; left--) {
      String name = text(in.readUnsignedShort());
      byte[] content = in.readNBytes(in.readInt());
      ByteBuffer buffer = ByteBuffer.wrap(content);
      if (name.equals("Code")) {
        byte[] instructions = new byte[buffer.getInt(Integer.BYTES)];
        buffer.get(2 * Integer.BYTES, instructions);
        code.put(of, instructions);
      } else if (name.equals("BootstrapMethods")) {
        for (int methods = buffer.getShort(); methods > 0; methods--) {
          buffer.getShort(); // the bootstrap method itself
          int[] arguments = new int[buffer.getShort()];
          for (int i = 0; i < arguments.length; i++) {
            arguments[i] = buffer.getShort() & 0xffff;
          }
          bootstraps.add(arguments);
        }
      }
    }
  }

  private Constant constant(int position) {
    Constant constant = constants.get(position);
    if (constant == null) {
      throw new IllegalArgumentException(
          "constant pool index " + position + " does not start an entry");
    }
    return constant;
  }

  private String text(int position) {
    return constant(position).text();
  }

  /** Returns the field or method at a constant pool index. */
  private Method member(int position) {
    Constant reference = constant(position);
    Constant name = constant(reference.second());
    return new Method(
        text(constant(reference.first()).first()), text(name.first()), text(name.second()));
  }

  private List<Method> calls(byte[] instructions) {
    ByteBuffer code = ByteBuffer.wrap(instructions);
    List<Method> calls = new ArrayList<>();
    for (int at = 0; at < instructions.length; at += length(code, at)) {
      int opcode = instructions[at] & 0xff;
      if (opcode >= 182 && opcode <= 185) { // invokevirtual, -special, -static, -interface
        calls.add(member(code.getShort(at + 1) & 0xffff));
      } else if (opcode == 186) { // invokedynamic
        for (int argument : bootstraps.get(constant(code.getShort(at + 1) & 0xffff).first())) {
          if (constant(argument).kind() == METHOD_HANDLE) {
            calls.add(member(constant(argument).second()));
          }
        }
      }
    }
    return calls;
  }

  /** Returns the length of the instruction at an offset, including its operands. */
  private static int length(ByteBuffer code, int at) {
    int opcode = code.get(at) & 0xff;
    int aligned = (at + 4) / 4 * 4;
    return switch (opcode) {
      case 16, 18, 21, 22, 23, 24, 25, 54, 55, 56, 57, 58, 169, 188 -> 2;
      case 17, 19, 20, 132, 187, 189, 192, 193, 198, 199 -> 3;
      case 197 -> 4; // multianewarray
      case 185, 186, 200, 201 -> 5;
      case 170 -> // tableswitch: the default, the lowest and the highest value, the targets
          aligned - at + 4 * (4 + code.getInt(aligned + 8) - code.getInt(aligned + 4));
      case 171 -> aligned - at + 8 * (1 + code.getInt(aligned + 4)); // lookupswitch
      case 196 -> (code.get(at + 1) & 0xff) == 132 ? 6 : 4; // wide
      default -> (opcode >= 153 && opcode <= 168) || (opcode >= 178 && opcode <= 184) ? 3 : 1;
    };
  }
}
