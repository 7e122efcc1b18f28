package dev.balsa.isolation;

import dev.balsa.testing.Await;
import dev.balsa.testing.Ports;
import java.io.File;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A program that deploys and undeploys {@link Application} on one thread, as a servlet container
 * does. It needs a new process, because a leak often affects only the first user of a JDK class.
 */
final class Container {
  private static final String APPLICATION = "dev.balsa.isolation.Application";

  private final WeakReference<ClassLoader> loader;
  private @Nullable AutoCloseable application;

  private Container(ClassLoader own, Path directory) throws ReflectiveOperationException {
    loader = new WeakReference<>(own);
    Thread.currentThread().setContextClassLoader(own);
    application =
        (AutoCloseable)
            own.loadClass(APPLICATION)
                .getConstructor(Path.class, List.class)
                .newInstance(directory, Ports.reserve(3));
    Thread.currentThread().setContextClassLoader(Container.class.getClassLoader());
  }

  /** Takes "bundled" or "shared", which is where Balsa's classes are, and a directory. */
  public static void main(String[] args) throws Exception {
    Set<Thread> before = Thread.getAllStackTraces().keySet();
    List<Path> openBefore = openFiles();
    Path directory = Path.of(args[1]);
    if (args[0].equals("bundled")) {
      new Container(withOwnBalsa(), directory).undeploy();
    } else {
      Container first = new Container(belowSharedBalsa(), directory.resolve("first"));
      Container second = new Container(belowSharedBalsa(), directory.resolve("second"));
      first.undeploy();
      second.undeploy();
    }
    Await.until(
        "all new threads have ended",
        () -> {
          Set<Thread> added = new HashSet<>(Thread.getAllStackTraces().keySet());
          added.removeAll(before);
          return added.isEmpty();
        });
    List<Path> open = openFiles();
    openBefore.forEach(open::remove);
    if (open.stream().anyMatch(file -> file.startsWith(directory) || file.endsWith("null"))) {
      throw new AssertionError("files are still open: " + open);
    }
  }

  private void undeploy() throws Exception {
    if (application != null) {
      application.close();
      application = null;
    }
    Await.until(
        "the class loader is collected",
        () -> {
          System.gc();
          return loader.refersTo(null);
        });
  }

  /** Returns the files that this process has open, or none on a system without /proc. */
  private static List<Path> openFiles() {
    List<Path> open = new ArrayList<>();
    File[] descriptors = new File("/proc/self/fd").listFiles();
    for (File descriptor : descriptors == null ? new File[0] : descriptors) {
      try {
        open.add(Files.readSymbolicLink(descriptor.toPath()));
      } catch (IOException closed) {
        // The descriptor of the listing itself.
      }
    }
    return open;
  }

  /** Returns a loader with its own copy of Balsa and its dependencies. */
  static URLClassLoader withOwnBalsa() throws IOException {
    return new URLClassLoader(classPath(), ClassLoader.getPlatformClassLoader());
  }

  private static ClassLoader belowSharedBalsa() throws IOException {
    ClassLoader shared =
        new ClassLoader(Container.class.getClassLoader()) {
          @Override
          protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (name.startsWith(APPLICATION)) {
              throw new ClassNotFoundException(name);
            }
            return super.loadClass(name, resolve);
          }
        };
    return new URLClassLoader(classPath(), shared);
  }

  private static URL[] classPath() throws IOException {
    List<URL> urls = new ArrayList<>();
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      urls.add(Path.of(entry).toUri().toURL());
    }
    return urls.toArray(URL[]::new);
  }
}
