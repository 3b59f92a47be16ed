/// Entities: their effects, messages, changes of program and recovery.
@NullMarked
package dev.quorate.kvsim.entities;

import org.jspecify.annotations.NullMarked;
