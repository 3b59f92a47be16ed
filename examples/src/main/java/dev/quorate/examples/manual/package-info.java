/// The short examples of the manual.
@NullMarked
package dev.quorate.examples.manual;

import org.jspecify.annotations.NullMarked;
