package dev.balsa.fuzz;

import java.util.List;

/**
 * Passes inputs to a decoder and checks the result. To add a target, write a class with a
 * constructor without parameters, name it in a new {@link Corpus} file, and run {@code bin/fuzz}.
 *
 * <p>In a target and in all code that it calls, every CRC is the same constant, so a changed input
 * passes its checksum. One instance runs all inputs, on one thread at a time. The result must
 * depend only on the input.
 */
public interface FuzzTarget {
  /** Returns inputs that {@link #run} must accept, produced by the current encoders. */
  List<byte[]> seeds() throws Exception;

  /**
   * Runs one input. Any exception or error is a finding.
   *
   * @return false if the input was rejected in the way that the decoder declares
   */
  boolean run(byte[] input) throws Exception;

  /** Returns the length of the longest input that the fuzzer generates. */
  default int inputBytesMax() {
    return 4096;
  }

  /**
   * Returns how much one input may allocate on the calling thread. This includes garbage and, while
   * fuzzing, what Jazzer's hooks allocate.
   */
  default long allocationBytesMax() {
    return 16 << 20;
  }
}
