package dev.quorate.app.cli;

import dev.quorate.app.Main;
import java.util.concurrent.Callable;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/// `quorate completion`: prints the completion script for shells.
@Command(
        name = "completion",
        description = {
            "Prints a script with which bash and zsh complete commands and options.",
            "Use it in a shell: source <(quorate completion)",
        })
public final class CompletionCommand implements Callable<Integer> {
    @SuppressWarnings("NullAway.Init") // set by picocli
    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        // the command line that runs now has this command only
        var out = spec.commandLine().getOut();
        out.print(AutoComplete.bash("quorate", Main.commandLine()));
        out.flush();
        return 0;
    }
}
