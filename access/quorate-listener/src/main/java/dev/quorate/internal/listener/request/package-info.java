/// Definitions of commands, and the rules of users. Start at
/// [dev.quorate.internal.listener.request.CommandSpec].
@NullMarked
package dev.quorate.internal.listener.request;

import org.jspecify.annotations.NullMarked;
