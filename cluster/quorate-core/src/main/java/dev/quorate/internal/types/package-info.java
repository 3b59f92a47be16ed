/// Basic values and functions that all layers use, and applications do not: versions, hashes,
/// checksums and safe text.
@NullMarked
package dev.quorate.internal.types;

import org.jspecify.annotations.NullMarked;
