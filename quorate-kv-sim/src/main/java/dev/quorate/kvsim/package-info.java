/// The key-value store in the simulator: the production state machine, Redis connections, routing,
/// backup, restore and recovery, compared with a model of Redis. Start at [StoreScenario].
@NullMarked
package dev.quorate.kvsim;

import org.jspecify.annotations.NullMarked;
