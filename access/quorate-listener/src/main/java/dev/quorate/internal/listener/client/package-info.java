/// The state of clients: sessions, plans of requests, users, memory and statistics.
@NullMarked
package dev.quorate.internal.listener.client;

import org.jspecify.annotations.NullMarked;
