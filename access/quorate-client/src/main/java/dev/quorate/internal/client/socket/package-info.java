/// Runs a client's core with the clocks, threads and blocking sockets of the JDK.
@NullMarked
package dev.quorate.internal.client.socket;

import org.jspecify.annotations.NullMarked;
