/// The state of clients: sessions, users, memory and statistics.
@NullMarked
package dev.quorate.kv.client;

import org.jspecify.annotations.NullMarked;
