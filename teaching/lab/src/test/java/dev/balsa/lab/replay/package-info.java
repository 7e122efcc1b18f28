/** Tests of replay and forgery detection. */
@NullMarked
package dev.balsa.lab.replay;

import org.jspecify.annotations.NullMarked;
