package dev.balsa.kv.requests;

/**
 * Replaces the attributes of a member. The answer is a {@link
 * dev.balsa.kv.responses.RevisionResponse}.
 *
 * @param attributes the new ones; {@linkplain MemberAttributes#isEmpty empty} ones delete the
 *     record
 */
public record MemberAttributesRequest(MemberAttributes attributes) implements ControlRequest {}
