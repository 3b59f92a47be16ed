/// The views that the lane of a state machine lends to queries. Start with [ViewBorrower].
@NullMarked
package dev.quorate.internal.views;

import org.jspecify.annotations.NullMarked;
