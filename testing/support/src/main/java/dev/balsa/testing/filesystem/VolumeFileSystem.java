package dev.balsa.testing.filesystem;

import java.io.File;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.WatchService;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.spi.FileSystemProvider;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Creates the paths of a {@link MemoryVolume}. They have the syntax of the default file system. */
final class VolumeFileSystem extends FileSystem {
  private final FileSystemProvider provider;

  VolumeFileSystem(FileSystemProvider provider) {
    this.provider = provider;
  }

  private record Syntax(VolumeFileSystem owner, Path plain) implements InvocationHandler {
    Path path() {
      return (Path)
          Proxy.newProxyInstance(Syntax.class.getClassLoader(), new Class<?>[] {Path.class}, this);
    }

    @Override
    public @Nullable Object invoke(Object path, Method method, Object @Nullable [] arguments)
        throws Throwable {
      if (method.getName().equals("toFile")) {
        return new File("\0"); // an invalid name, for which the size of the volume is unknown
      } else if (method.isDefault()) {
        return InvocationHandler.invokeDefault(path, method, arguments);
      }
      Object argument = arguments == null ? null : arguments[0];
      Syntax other =
          argument instanceof Proxy ? (Syntax) Proxy.getInvocationHandler(argument) : null;
      return switch (method.getName()) {
        case "getFileSystem" -> owner;
        case "toAbsolutePath", "toRealPath" -> path;
        case "equals" -> equals(other);
        default -> {
          Object result =
              other == null ? method.invoke(plain, arguments) : method.invoke(plain, other.plain);
          yield result instanceof Path found ? new Syntax(owner, found).path() : result;
        }
      };
    }
  }

  @Override
  public Path getPath(String first, String... more) {
    return new Syntax(this, Path.of(first, more)).path();
  }

  @Override
  public FileSystemProvider provider() {
    return provider;
  }

  @Override
  public Set<String> supportedFileAttributeViews() {
    return Set.of("basic", "posix");
  }

  @Override
  public void close() {}

  @Override
  public boolean isOpen() {
    return true;
  }

  @Override
  public boolean isReadOnly() {
    return false;
  }

  @Override
  public String getSeparator() {
    return "/";
  }

  @Override
  public Iterable<Path> getRootDirectories() {
    return List.of(getPath("/"));
  }

  @Override
  public Iterable<FileStore> getFileStores() {
    throw new UnsupportedOperationException();
  }

  @Override
  public PathMatcher getPathMatcher(String pattern) {
    throw new UnsupportedOperationException();
  }

  @Override
  public UserPrincipalLookupService getUserPrincipalLookupService() {
    throw new UnsupportedOperationException();
  }

  @Override
  public WatchService newWatchService() {
    throw new UnsupportedOperationException();
  }
}
