/** Requests and answers of HTTP, and the limits of each client. */
@NullMarked
package dev.balsa.server.http;

import org.jspecify.annotations.NullMarked;
