/// Algorithms and patterns on tables of edges. Start with [dev.quorate.tables.graph.Graph].
///
/// Algorithms are vertex programs in supersteps, as in Pregel.
@NullMarked
package dev.quorate.tables.graph;

import org.jspecify.annotations.NullMarked;
