/// Definitions of commands, and the rules of users. Start at
/// [dev.quorate.listener.request.CommandSpec].
@NullMarked
package dev.quorate.listener.request;

import org.jspecify.annotations.NullMarked;
