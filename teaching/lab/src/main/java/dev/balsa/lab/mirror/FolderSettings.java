package dev.balsa.lab.mirror;

import java.io.IOException;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a working folder. Commands use them unless options say otherwise, so that all
 * commands mean the same nodes.
 *
 * @param size number of nodes, as in {@link Layout}
 * @param basePort as in {@link Layout}
 */
public record FolderSettings(int size, int basePort) {
  /** For a folder without settings. */
  public static final FolderSettings STANDARD = new FolderSettings(3, 8000);

  private static final String FILE = "settings";
  private static final String SIZE = "size";
  private static final String BASE_PORT = "base-port";

  /**
   * Reads them.
   *
   * @return {@link #STANDARD} if the folder has none
   * @throws IllegalArgumentException naming the file if it cannot be read or holds something else
   */
  public static FolderSettings read(Path folder) {
    Path file = file(folder);
    if (!Files.isRegularFile(file)) {
      return STANDARD;
    }
    Properties properties = new Properties();
    try (Reader reader = Files.newBufferedReader(file, StandardCharsets.UTF_8)) {
      properties.load(reader);
    } catch (IOException unreadable) {
      throw new IllegalArgumentException(file + " cannot be read: " + unreadable, unreadable);
    }
    try {
      FolderSettings read =
          new FolderSettings(
              Integer.parseInt(properties.getProperty(SIZE, "")),
              Integer.parseInt(properties.getProperty(BASE_PORT, "")));
      read.layout(folder);
      return read;
    } catch (IllegalArgumentException damaged) {
      throw new IllegalArgumentException(
          file + " does not specify the cluster size and base port. Delete it, or pass --size.",
          damaged);
    }
  }

  /** The same settings, with the values of a command's options; null keeps a value. */
  public FolderSettings with(@Nullable Integer toldSize, @Nullable Integer toldBasePort) {
    return new FolderSettings(
        toldSize == null ? size : toldSize, toldBasePort == null ? basePort : toldBasePort);
  }

  /** Has the folder remember them; makes the folder if there is none. */
  public void write(Path folder) throws IOException {
    Path file = file(folder);
    Files.createDirectories(file.toAbsolutePath().getParent());
    String text = SIZE + "=" + size + "\n" + BASE_PORT + "=" + basePort + "\n";
    if (!Files.exists(file) || !Files.readString(file).equals(text)) {
      Files.writeString(file, text);
    }
  }

  /**
   * Where everything of the folder's nodes is.
   *
   * @throws IllegalArgumentException as {@link Layout} does
   */
  public Layout layout(Path folder) {
    return new Layout(folder, size, basePort);
  }

  private static Path file(Path folder) {
    return folder.resolve(Layout.HIDDEN).resolve(FILE);
  }
}
