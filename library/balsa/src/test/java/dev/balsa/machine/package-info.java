@NullMarked
package dev.balsa.machine;

import org.jspecify.annotations.NullMarked;
