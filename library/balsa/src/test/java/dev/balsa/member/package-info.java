/** Tests of the folder of the same name. */
@NullMarked
package dev.balsa.member;

import org.jspecify.annotations.NullMarked;
