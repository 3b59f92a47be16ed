/// Sockets and connections: requests are parsed, and answered in their order. Memory reservations
/// apply back-pressure. Start at [dev.quorate.internal.listener.server.Connection].
@NullMarked
package dev.quorate.internal.listener.server;

import org.jspecify.annotations.NullMarked;
