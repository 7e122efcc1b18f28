/** Tests of the folder of the same name. */
@NullMarked
package dev.balsa.net.link;

import org.jspecify.annotations.NullMarked;
