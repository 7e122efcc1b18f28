/** The client port: connections, gRPC, HTTP/1.1 and the JSON gateway. */
@NullMarked
package dev.balsa.server.transport;

import org.jspecify.annotations.NullMarked;
