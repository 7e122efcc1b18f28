/** Tests of the folder of the same name. */
@NullMarked
package dev.balsa.server.services;

import org.jspecify.annotations.NullMarked;
