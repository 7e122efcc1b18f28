/** etcd's Cluster service: the members, their URLs, and changes of them. */
@NullMarked
package dev.balsa.server.cluster;

import org.jspecify.annotations.NullMarked;
