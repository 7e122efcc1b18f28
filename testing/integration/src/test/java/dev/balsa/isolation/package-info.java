/** Tests that instances leave nothing behind and do not depend on each other. */
@NullMarked
package dev.balsa.isolation;

import org.jspecify.annotations.NullMarked;
