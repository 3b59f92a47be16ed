/// The `quorate` command.
///
/// Start with [dev.quorate.app.Main]. May use everything but sim and bench.
@Internal
@NullMarked
package dev.quorate.app;

import dev.quorate.types.Internal;
import org.jspecify.annotations.NullMarked;
