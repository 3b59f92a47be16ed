/// The ticket system of `quorate bench tickets`: its application, its client and its loads.
@NullMarked
package dev.quorate.bench.tickets;

import org.jspecify.annotations.NullMarked;
