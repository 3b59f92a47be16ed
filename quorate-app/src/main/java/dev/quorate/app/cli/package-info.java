/// The subcommands of `quorate`.
@NullMarked
package dev.quorate.app.cli;

import org.jspecify.annotations.NullMarked;
