/// The bytes of the entries and the state of group 0.
@NullMarked
package dev.quorate.internal.metadata.codec;

import org.jspecify.annotations.NullMarked;
