package dev.quorate.app.cli;

import dev.quorate.app.cluster.CommandFailure;
import java.io.Console;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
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
    void require(String question) {
        ask(question + " [y/N]").ifPresent(Confirmation::requireYes);
    }

    /// The operator's answer, which is blank at the end of the input; none if the operator cannot
    /// be asked.
    @SuppressWarnings("SystemConsoleNull") // from JDK 25 on it is null again without a terminal
    Optional<String> ask(String question) {
        Console console = System.console();
        return !isGiven && console != null && console.isTerminal()
                ? Optional.of(Objects.requireNonNullElse(console.readLine("%s ", question), ""))
                : Optional.empty();
    }

    private static void requireYes(String answer) {
        if (!answer.strip().toLowerCase(Locale.ROOT).matches("y|yes")) {
            throw new CommandFailure("Nothing was changed.");
        }
    }
}
