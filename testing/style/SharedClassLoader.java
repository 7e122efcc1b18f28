import java.net.URL;
import java.net.URLClassLoader;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Lets all compilations of the lint tier share one copy of Error Prone. By default, javac creates a
 * class loader for each of them, so the JVM loads and compiles Error Prone for every module.
 */
public final class SharedClassLoader extends ClassLoader {
  private static final Map<String, ClassLoader> LOADERS = new ConcurrentHashMap<>();

  /** Called by javac, whose option {@code -XDprocloader} names this class. */
  public SharedClassLoader(URL[] path, ClassLoader parent) {
    super(LOADERS.computeIfAbsent(Arrays.toString(path), _ -> new URLClassLoader(path, parent)));
  }
}
