package dev.balsa.lab.mirror;

import java.nio.file.Path;

/**
 * Where the readable files of one node are.
 *
 * @param log the client commands of its log
 * @param storage its term and vote
 * @param state the state after the committed commands
 * @param shown the highest index that the state file has ever shown, an index as a decimal number;
 *     not meant for readers
 */
public record MirrorFiles(Path log, Path storage, Path state, Path shown) {}
