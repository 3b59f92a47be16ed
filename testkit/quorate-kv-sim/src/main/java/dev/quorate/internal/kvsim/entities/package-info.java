/// Entities: their effects, messages, changes of program and recovery.
@NullMarked
package dev.quorate.internal.kvsim.entities;

import org.jspecify.annotations.NullMarked;
