/// The parts of plans that indexes read.
@NullMarked
package dev.quorate.internal.tables.relation;

import org.jspecify.annotations.NullMarked;
