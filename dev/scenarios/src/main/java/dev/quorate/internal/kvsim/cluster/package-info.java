/// What all scenarios share: the simulated processes, their engines and ports, and their operators.
@NullMarked
package dev.quorate.internal.kvsim.cluster;

import org.jspecify.annotations.NullMarked;
