/// Benchmarks of whole clusters, their fail-over, the journal and the links. Start with
/// [dev.quorate.bench.Bench].
@NullMarked
package dev.quorate.bench;

import org.jspecify.annotations.NullMarked;
