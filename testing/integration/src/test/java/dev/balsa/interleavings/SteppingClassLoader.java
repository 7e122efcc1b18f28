package dev.balsa.interleavings;

import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.CD_String;
import static java.lang.constant.ConstantDescs.CD_void;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.AccessFlags;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.MethodModel;
import java.lang.classfile.MethodTransform;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LineNumber;
import java.lang.classfile.instruction.MonitorInstruction;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.reflect.AccessFlag;
import java.util.regex.Pattern;

/**
 * Loads Balsa's classes a second time, and makes the lock-free ones call {@link Schedule} before
 * each operation that another thread could observe.
 */
final class SteppingClassLoader extends ClassLoader {
  private static final Pattern REWRITTEN =
      Pattern.compile(
          ".*[.$](CombiningGate|CompletionExecutor|InlineRunner|DedicatedThread|EventLoop|Lifecycle"
              + "|Mailbox|Outbox|Parker|Quota|RequestLifecycle|Signal|WriteWindow"
              + "|Racy)(\\$.*)?");

  /** The calls that are a step. Each is assumed to be atomic. */
  private static final Pattern ATOMIC =
      Pattern.compile(
          "java/util/concurrent/(?!TimeUnit).*|java/util/Queue|java/lang/invoke/VarHandle");

  /** The calls that go to the method of the same name in {@link Schedule}. */
  private static final Pattern REPLACED =
      Pattern.compile(
          ".*/(LockSupport#.*|Thread#(start|isVirtual)|ThreadFactory#newThread|Executor#execute)");

  private static final ClassDesc SCHEDULE = ClassDesc.of(Schedule.class.getName());

  SteppingClassLoader() {
    super(SteppingClassLoader.class.getClassLoader());
  }

  @Override
  protected synchronized Class<?> loadClass(String name, boolean resolve)
      throws ClassNotFoundException {
    if (!name.startsWith("dev.balsa.")) {
      return super.loadClass(name, resolve);
    }
    Class<?> loaded = findLoadedClass(name);
    if (loaded != null) {
      return loaded;
    }
    byte[] bytes = REWRITTEN.matcher(name).matches() ? rewrite(name) : read(name);
    return defineClass(name, bytes, 0, bytes.length);
  }

  private byte[] read(String name) {
    try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
      return in.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private byte[] rewrite(String name) {
    ClassModel type = ClassFile.of().parse(read(name));
    String file = name.replaceAll(".*\\.|\\$.*", "");
    return ClassFile.of()
        .transformClass(
            type,
            (builder, element) -> {
              if (element instanceof MethodModel method) {
                builder.transformMethod(method, steps(file, method));
              } else {
                builder.with(element);
              }
            });
  }

  private MethodTransform steps(String file, MethodModel method) {
    return (builder, element) -> {
      switch (element) {
        case AccessFlags flags ->
            builder.withFlags(flags.flagsMask() & ~ClassFile.ACC_SYNCHRONIZED);
        case CodeModel code -> builder.transformCode(code, new Steps(file, method));
        default -> builder.with(element);
      }
    };
  }

  private final class Steps implements CodeTransform {
    private final String file;
    private final boolean isInitializer;
    private final boolean isSynchronized;
    private int line;

    Steps(String file, MethodModel method) {
      this.file = file;
      this.isInitializer = method.methodName().stringValue().startsWith("<");
      this.isSynchronized = method.flags().has(AccessFlag.SYNCHRONIZED);
    }

    @Override
    public void atStart(CodeBuilder code) {
      if (isSynchronized) {
        monitor(step(code, "step").aload(0), "lock");
      }
    }

    @Override
    public void accept(CodeBuilder code, CodeElement element) {
      switch (element) {
        case LineNumber number -> {
          line = number.line();
          code.with(number);
        }
        case MonitorInstruction monitor when monitor.opcode() == Opcode.MONITORENTER ->
            monitor(step(code, "step"), "lock");
        case MonitorInstruction _ -> monitor(code, "unlock");
        case ReturnInstruction _ when isSynchronized ->
            monitor(code.aload(0), "unlock").with(element);
        case FieldInstruction field -> access(code, field);
        case InvokeInstruction call -> invoke(code, call);
        default -> code.with(element);
      }
    }

    private void access(CodeBuilder code, FieldInstruction access) {
      String owner = access.owner().asInternalName();
      if (owner.startsWith("dev/balsa/")) {
        ClassFile.of().parse(read(owner)).fields().stream()
            .filter(field -> field.fieldName().equalsString(access.name().stringValue()))
            .map(field -> field.flags())
            .filter(flags -> !flags.has(AccessFlag.FINAL))
            .forEach(flags -> step(code, flags.has(AccessFlag.VOLATILE) ? "step" : "plainStep"));
      }
      code.with(access);
    }

    private void invoke(CodeBuilder code, InvokeInstruction call) {
      String owner = call.owner().asInternalName();
      String name = call.name().stringValue();
      if (ATOMIC.matcher(owner).matches()) {
        step(code, "step");
      }
      if (!REPLACED.matcher(owner + "#" + name).matches()) {
        code.with(call);
      } else if (call.opcode() == Opcode.INVOKESTATIC) {
        code.invokestatic(SCHEDULE, name, call.typeSymbol());
      } else {
        code.invokestatic(
            SCHEDULE, name, call.typeSymbol().insertParameterTypes(0, call.owner().asSymbol()));
      }
    }

    /** An initializer has no steps, because its object is not shared yet. */
    private CodeBuilder step(CodeBuilder code, String kind) {
      return isInitializer
          ? code
          : code.loadConstant(file + ":" + line)
              .invokestatic(SCHEDULE, kind, MethodTypeDesc.of(CD_void, CD_String));
    }

    private static CodeBuilder monitor(CodeBuilder code, String operation) {
      return code.invokestatic(SCHEDULE, operation, MethodTypeDesc.of(CD_void, CD_Object));
    }
  }
}
