/// Closed loops of calls, and the processes that run them, for the benchmarks of applications.
@NullMarked
package dev.quorate.bench.load;

import org.jspecify.annotations.NullMarked;
