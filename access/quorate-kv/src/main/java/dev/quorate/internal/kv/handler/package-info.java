/// Turns each command into a plan: a reply, or requests to groups.
@NullMarked
package dev.quorate.internal.kv.handler;

import org.jspecify.annotations.NullMarked;
