/// Runs Redis commands on keys of several slots, at the coordinator of a transaction (ADR 46).
@NullMarked
package dev.quorate.kv.transaction;

import org.jspecify.annotations.NullMarked;
