/// The token with which a node joins a cluster.
@NullMarked
package dev.quorate.transport;

import org.jspecify.annotations.NullMarked;
