/// The test kit for entities: [dev.quorate.kvsim.EntitySimulation].
@NullMarked
package dev.quorate.kvsim;

import org.jspecify.annotations.NullMarked;
