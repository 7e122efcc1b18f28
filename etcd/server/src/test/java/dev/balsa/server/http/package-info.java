/** Tests of the folder of the same name. */
@NullMarked
package dev.balsa.server.http;

import org.jspecify.annotations.NullMarked;
