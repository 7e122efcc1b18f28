package dev.balsa.internal.grpc;

import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Loads the class path again. */
class ClassPathCopy extends URLClassLoader {
  /**
   * No copy may be collected. When Netty's native library is unloaded, it unregisters the native
   * methods of the system class loader's Netty instead of its own, which would fail later tests.
   */
  private static final List<ClassLoader> RETAINED = new CopyOnWriteArrayList<>();

  ClassPathCopy() throws IOException {
    super(new URL[0], getPlatformClassLoader());
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      addURL(Path.of(entry).toUri().toURL());
    }
    RETAINED.add(this);
  }
}
