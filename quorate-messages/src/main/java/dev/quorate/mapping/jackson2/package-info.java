/// Applies the shared mapping to Jackson 2, which nodes and most clients use. See
/// [dev.quorate.mapping.jackson2.Jackson2Mapping].
@NullMarked
package dev.quorate.mapping.jackson2;

import org.jspecify.annotations.NullMarked;
