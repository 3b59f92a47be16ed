/// Algorithms and patterns on tables of edges. Start with [dev.quorate.tables.graph.Graph].
@NullMarked
package dev.quorate.tables.graph;

import org.jspecify.annotations.NullMarked;
