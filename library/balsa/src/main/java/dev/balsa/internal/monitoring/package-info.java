/** What a member tells its operators: its status, its metrics and its log messages. */
@NullMarked
package dev.balsa.internal.monitoring;

import org.jspecify.annotations.NullMarked;
