/// Checks each request, and plans the commands that every listener has. Start at
/// [dev.quorate.listener.handler.RequestDispatcher].
@NullMarked
package dev.quorate.listener.handler;

import org.jspecify.annotations.NullMarked;
