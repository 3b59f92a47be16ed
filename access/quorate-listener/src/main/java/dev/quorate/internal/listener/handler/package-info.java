/// Checks each request, and plans the commands that every listener has. Start at
/// [dev.quorate.internal.listener.handler.RequestDispatcher].
@NullMarked
package dev.quorate.internal.listener.handler;

import org.jspecify.annotations.NullMarked;
