/** Tracking of local and forwarded requests from arrival to response. */
@NullMarked
package dev.balsa.node.requests;

import org.jspecify.annotations.NullMarked;
