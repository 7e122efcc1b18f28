package dev.balsa.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;

/**
 * Loads a second copy of Balsa's classes, in which {@link NoCrc} replaces CRC32C. Fuzzing and
 * replay both use it, so an input takes the same path in both, and neither needs a JVM option.
 */
final class TargetLoader extends ClassLoader {
  private static final TargetLoader INSTANCE = new TargetLoader();

  private TargetLoader() {
    super(TargetLoader.class.getClassLoader());
  }

  static FuzzTarget load(String className) throws ReflectiveOperationException {
    var constructor = INSTANCE.loadClass(className).getDeclaredConstructor();
    constructor.setAccessible(true);
    return (FuzzTarget) constructor.newInstance();
  }

  @Override
  protected synchronized Class<?> loadClass(String name, boolean resolve)
      throws ClassNotFoundException {
    if (!name.startsWith("dev.balsa.") || name.equals(FuzzTarget.class.getName())) {
      return super.loadClass(name, resolve);
    }
    Class<?> loaded = findLoadedClass(name);
    if (loaded != null) {
      return loaded;
    }
    try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
      if (in == null) {
        throw new ClassNotFoundException(name);
      }
      // The names have the same length, so the constant pool stays valid.
      byte[] bytes =
          new String(in.readAllBytes(), ISO_8859_1)
              .replace("java/util/zip/CRC32C", "dev/balsa/fuzz/NoCrc")
              .getBytes(ISO_8859_1);
      return defineClass(name, bytes, 0, bytes.length);
    } catch (IOException e) {
      throw new ClassNotFoundException(name, e);
    }
  }
}
