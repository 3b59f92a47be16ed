/// The bank of `quorate bench bank`. It uses only released classes, so that it also runs on the
/// libraries of a baseline.
@NullMarked
package dev.quorate.bench.bank;

import org.jspecify.annotations.NullMarked;
