/// The simulated processes of a program, with their engines and ports.
@NullMarked
package dev.quorate.internal.kvsim.cluster;

import org.jspecify.annotations.NullMarked;
