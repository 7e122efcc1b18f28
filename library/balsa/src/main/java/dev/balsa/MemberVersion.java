package dev.balsa;

/**
 * The version of Balsa that a member runs.
 *
 * @param id the member's ID
 * @param version the version, such as {@code 1.0.0}
 * @param highestLevel the highest {@linkplain BalsaMember#upgrade cluster level} that the version
 *     supports, starting at 1
 */
public record MemberVersion(long id, String version, int highestLevel) {}
