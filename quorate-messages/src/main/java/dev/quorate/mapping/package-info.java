/// The mapping between Java objects and JSON that nodes and clients share (ADR 109). The classes
/// here need no particular version of Jackson; [dev.quorate.mapping.MappingRules] is the start.
@NullMarked
package dev.quorate.mapping;

import org.jspecify.annotations.NullMarked;
