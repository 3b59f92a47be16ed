package dev.quorate.app.cli;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.internal.transport.ClusterSecret;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `quorate secret`: makes a secret for `cluster.secret-file`.
@Command(
        name = "secret",
        description = {
            "Makes a secret for cluster.secret-file.",
            "It admits any number of nodes, so protect it like the CA's key.",
        })
public final class SecretCommand implements Callable<Integer> {
    @SuppressWarnings("NullAway.Init") // set by picocli
    @Spec
    private CommandSpec spec;

    @Parameters(
            arity = "0..1",
            paramLabel = "FILE",
            description = "A new file, which only its owner may read (default: standard output).")
    private @Nullable Path file;

    @Override
    public Integer call() {
        if (file == null) {
            spec.commandLine().getOut().println(ClusterSecret.generate());
            spec.commandLine().getOut().flush();
            return 0;
        }
        try {
            ClusterSecret.generate(file);
            return 0;
        } catch (IOException e) {
            throw new CommandFailure("No secret was written: " + e.getMessage() + ".", e);
        }
    }
}
