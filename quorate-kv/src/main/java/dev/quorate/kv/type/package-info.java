/// The commands of each data type.
@NullMarked
package dev.quorate.kv.type;

import org.jspecify.annotations.NullMarked;
