/** The JSON gateway: the methods of etcd's API as paths of HTTP/1.1. */
@NullMarked
package dev.balsa.server.gateway;

import org.jspecify.annotations.NullMarked;
