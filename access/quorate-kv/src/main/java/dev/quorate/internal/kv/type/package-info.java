/// The commands of each data type.
@NullMarked
package dev.quorate.internal.kv.type;

import org.jspecify.annotations.NullMarked;
