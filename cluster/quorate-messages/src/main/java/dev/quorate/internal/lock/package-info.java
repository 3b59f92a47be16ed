/// What nodes and clients share to notify the holders of locks.
@NullMarked
package dev.quorate.internal.lock;

import org.jspecify.annotations.NullMarked;
