/// State machines whose messages run only on the leader: the log carries the rows that a handler
/// has changed, its *effect* (ADR 82, rules E1 to E13).
@NullMarked
package dev.quorate.internal.effect;

import org.jspecify.annotations.NullMarked;
