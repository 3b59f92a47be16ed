/// Programs in the words of the public API as of 2184bf9. Never edited.
@NullMarked
package dev.quorate.released.v2184bf9;

import org.jspecify.annotations.NullMarked;
