package dev.balsa.spring.boot;

import dev.balsa.MemberBuilder;

/**
 * Customizes the auto-configured member, for example to register state machines. Beans of this type
 * are called in their order, after the {@code balsa.*} properties have been applied.
 *
 * {@snippet :
 * MemberBuilderCustomizer customizer =
 *     builder -> builder.electionTimeout(Duration.ofSeconds(2));
 * }
 *
 * <p>Applications may implement this interface.
 */
@FunctionalInterface
public interface MemberBuilderCustomizer {
  /**
   * Customizes the builder, without starting the member.
   *
   * @param builder the builder of the member
   */
  void customize(MemberBuilder builder);
}
