/// The store, entities and clients in the simulator. This package has the entry points: the test
/// kit [EntitySimulation] and the scenarios. Their parts are below it, by subject.
@NullMarked
package dev.quorate.kvsim;

import org.jspecify.annotations.NullMarked;
