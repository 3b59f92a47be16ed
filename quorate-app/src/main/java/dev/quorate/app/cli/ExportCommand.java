package dev.quorate.app.cli;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.app.redisdata.RedisEndpoint;
import dev.quorate.app.redisdata.RedisExport;
import dev.quorate.internal.kv.rdb.ListpackLayout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `quorate export`: writes the keys of a cluster to a file that Redis loads.
@Command(
        name = "export",
        description = {
            "Writes all keys to an RDB file for Redis 7.0 or later, and compares it with the"
                    + " cluster.",
            "Keys are read one after another, so stop writes first. Exit code 3: keys differ, or"
                    + " need --listpacks.",
        })
public final class ExportCommand implements Callable<Integer> {
    @Parameters(paramLabel = "FILE", description = "The RDB file, on this machine.")
    private Path file = Path.of("");

    @Option(
            names = "--from",
            paramLabel = "URL",
            required = true,
            description = "The port redis.plain of a node: HOST:PORT, with TLS rediss://HOST:PORT.")
    private String source = "";

    @Option(names = "--replace", description = "Replaces the file if it exists.")
    private boolean replaces;

    @Option(
            names = "--listpacks",
            paramLabel = "LAYOUT",
            description =
                    "current for Redis 8.8 and Valkey 9.1, old for servers from before May 2026."
                            + " Needed only if the export asks for it.")
    private @Nullable ListpackLayout layout;

    @Mixin private SourceSecretOptions secrets = new SourceSecretOptions();

    @SuppressWarnings("NullAway.Init") // set by picocli
    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException {
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
                throw new CommandFailure(
                        file + " is a directory, link or device: give the name of a file.");
            }
            if (!replaces) {
                throw new CommandFailure(file + " exists: give another name, or --replace.");
            }
        }
        RedisEndpoint cluster =
                RedisEndpoint.parse(source, secrets.files(spec.commandLine().getErr()));
        boolean isEqual =
                new RedisExport(cluster, layout, spec.commandLine().getOut()).toFile(file);
        spec.commandLine().getOut().flush();
        return isEqual ? 0 : ImportCommand.PROBLEM_FOUND;
    }
}
