/// The short examples of `docs/embedding.md`.
@NullMarked
package dev.quorate.examples.manual;

import org.jspecify.annotations.NullMarked;
