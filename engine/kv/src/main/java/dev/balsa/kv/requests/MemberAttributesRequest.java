package dev.balsa.kv.requests;

/**
 * Replaces the attributes of a member. The response is a {@code RevisionResponse}.
 *
 * @param attributes the new attributes; {@linkplain MemberAttributes#isEmpty empty} attributes
 *     delete the record
 */
public record MemberAttributesRequest(MemberAttributes attributes) implements ControlRequest {}
