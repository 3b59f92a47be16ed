/// The help desk of `quorate bench desk`: its application, its client and its loads.
@NullMarked
package dev.quorate.bench.desk;

import org.jspecify.annotations.NullMarked;
