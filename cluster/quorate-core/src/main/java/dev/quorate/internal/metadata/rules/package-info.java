/// What each entry of group 0 does to the state.
@NullMarked
package dev.quorate.internal.metadata.rules;

import org.jspecify.annotations.NullMarked;
