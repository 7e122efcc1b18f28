package dev.balsa.spring.boot;

import dev.balsa.ClientBuilder;

/**
 * Customizes the auto-configured client, for example to use an SSL bundle. Beans of this type are
 * called in their order, after the {@code balsa.*} properties have been applied.
 *
 * {@snippet :
 * var context = javax.net.ssl.SSLContext.getDefault();
 * ClientBuilderCustomizer customizer = builder -> builder.sslContext(context);
 * }
 *
 * <p>Applications may implement this interface.
 */
@FunctionalInterface
public interface ClientBuilderCustomizer {
  /**
   * Customizes the builder, without connecting the client.
   *
   * @param builder the builder of the client
   */
  void customize(ClientBuilder builder);
}
