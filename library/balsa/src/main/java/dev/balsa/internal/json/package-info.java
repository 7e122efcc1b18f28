/** Jackson extensions that the codecs share with the lab. Depends on no other package of Balsa. */
@NullMarked
package dev.balsa.internal.json;

import org.jspecify.annotations.NullMarked;
