package dev.balsa.log.statefiles;

import java.io.IOException;
import java.io.OutputStream;

/** The destination of one job's files. They are listed only if the job completes. */
public interface NewFiles {
  /**
   * Creates a file. The caller closes the stream before the job ends; the member syncs the file.
   *
   * @param name 1 to 100 lowercase ASCII letters, digits and hyphens. No member may ever use the
   *     same name for different contents
   * @throws IOException if the file cannot be created
   */
  OutputStream create(String name) throws IOException;
}
