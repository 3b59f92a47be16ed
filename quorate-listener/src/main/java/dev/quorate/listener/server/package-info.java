/// Sockets and connections: requests are parsed, and answered in their order. Memory reservations
/// apply back-pressure. Start at [dev.quorate.listener.server.Connection].
@NullMarked
package dev.quorate.listener.server;

import org.jspecify.annotations.NullMarked;
