/** Commands that send requests to running members. */
@NullMarked
package dev.balsa.cli.client;

import org.jspecify.annotations.NullMarked;
