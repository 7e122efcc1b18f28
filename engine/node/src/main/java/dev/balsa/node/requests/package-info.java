/** Requests of clients and of other members, from their arrival to their answer. */
@NullMarked
package dev.balsa.node.requests;

import org.jspecify.annotations.NullMarked;
