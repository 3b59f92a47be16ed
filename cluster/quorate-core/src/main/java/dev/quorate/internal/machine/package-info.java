/// What only Quorate's own state machines offer or report.
@NullMarked
package dev.quorate.internal.machine;

import org.jspecify.annotations.NullMarked;
