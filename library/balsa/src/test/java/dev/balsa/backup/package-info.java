/** Tests of the folder of the same name. */
@NullMarked
package dev.balsa.backup;

import org.jspecify.annotations.NullMarked;
