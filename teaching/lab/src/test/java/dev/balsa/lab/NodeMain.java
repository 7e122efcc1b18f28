package dev.balsa.lab;

import java.util.Arrays;
import picocli.CommandLine;

/** Runs one node in a separate process. */
final class NodeMain {
  private NodeMain() {}

  public static void main(String[] words) {
    String[] options = Arrays.copyOfRange(words, 1, words.length);
    System.exit(LabNode.run(CommandLine.populateCommand(new LabNodeArguments(), options)));
  }
}
