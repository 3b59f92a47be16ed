/// The mapping between Java objects and JSON that nodes and clients share (ADR 97). Start with
/// [JsonMapping].
@NullMarked
package dev.quorate.internal.mapping;

import org.jspecify.annotations.NullMarked;
