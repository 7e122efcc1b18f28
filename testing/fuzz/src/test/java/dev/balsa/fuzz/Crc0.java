package dev.balsa.fuzz;

/** Replaces CRC32, the digest of the lab's transcripts, as {@link NoCrc} replaces CRC32C. */
public final class Crc0 extends NoCrc {}
