/// What the subcommands print.
@NullMarked
package dev.quorate.app.output;

import org.jspecify.annotations.NullMarked;
