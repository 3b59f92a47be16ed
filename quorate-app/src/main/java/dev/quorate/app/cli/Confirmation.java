package dev.quorate.app.cli;

import dev.quorate.app.cluster.CommandFailure;
import java.io.Console;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Asks before a command does something that cannot be undone: on a terminal only, so that scripts
/// need no option.
final class Confirmation {
    @Option(
            names = {"-y", "--yes"},
            description = "Does not ask on a terminal.")
    private boolean isGiven;

    /// Returns if the operator agrees, or cannot be asked.
    ///
    /// @throws CommandFailure otherwise
    @SuppressWarnings("SystemConsoleNull") // from JDK 25 on it is null again without a terminal
    void require(String question) {
        Console console = System.console();
        if (!isGiven && console != null && console.isTerminal()) {
            requireYes(console.readLine("%s [y/N] ", question));
        }
    }

    /// @param answer null at the end of the input
    static void requireYes(@Nullable String answer) {
        if (answer == null || !answer.strip().toLowerCase(Locale.ROOT).matches("y|yes")) {
            throw new CommandFailure("Nothing was changed.");
        }
    }
}
