/// The store, entities and clients in the simulator. This package has the entry points: the test
/// kit [EntitySimulation] and the scenarios. Their parts are below it, by subject.
@Internal
@NullMarked
package dev.quorate.kvsim;

import dev.quorate.types.Internal;
import org.jspecify.annotations.NullMarked;
