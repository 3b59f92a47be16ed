/// The Java client: its calls, locks and recipes over simulated sockets.
@NullMarked
package dev.quorate.internal.kvsim.clients;

import org.jspecify.annotations.NullMarked;
