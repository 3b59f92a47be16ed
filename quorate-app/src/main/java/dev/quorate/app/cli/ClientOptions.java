package dev.quorate.app.cli;

import dev.quorate.app.PrivateFiles;
import dev.quorate.app.redisdata.RedisEndpoint;
import dev.quorate.client.QuorateClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/// The options of the commands that are clients of the Redis listeners.
final class ClientOptions {
    @Option(
            names = "--server",
            paramLabel = "URL",
            split = ",",
            defaultValue = "${env:QUORATE_SERVER:-127.0.0.1:7000}",
            description =
                    "Redis ports of nodes: HOST:PORT or redis://USER@HOST:PORT, with TLS rediss://."
                        + " The first one gives the user and TLS. Default: QUORATE_SERVER, or the"
                        + " dev cluster.")
    private List<String> servers = new ArrayList<>();

    @Option(names = "--password-file", paramLabel = "FILE", description = "The user's password.")
    private @Nullable Path password;

    @Option(
            names = "--ca",
            paramLabel = "FILE",
            description = "CA of the nodes' certificates (PEM); default: those of the JDK.")
    private @Nullable Path authority;

    @Option(names = "--cert", paramLabel = "FILE", description = "Client certificate (PEM).")
    private @Nullable Path certificate;

    @Option(
            names = "--key",
            paramLabel = "FILE",
            description = "Private key of --cert (PEM, PKCS #8).")
    private @Nullable Path key;

    QuorateClient.Builder builder(CommandSpec spec) throws IOException {
        PrivateFiles.warnIfShared(password, spec.commandLine().getErr());
        PrivateFiles.warnIfShared(key, spec.commandLine().getErr());
        RedisEndpoint first =
                RedisEndpoint.parse(
                        servers.getFirst(),
                        new RedisEndpoint.Secrets(password, authority, certificate, key));
        List<String> addresses = new ArrayList<>();
        for (String server : servers) {
            addresses.add(
                    RedisEndpoint.parse(server, new RedisEndpoint.Secrets(null, null, null, null))
                            .toString());
        }
        QuorateClient.Builder builder = QuorateClient.builder(addresses.toArray(String[]::new));
        if (!first.password().isEmpty()) {
            builder.user(
                    first.user().isEmpty() ? "default" : first.user().toUtf8(),
                    first.password().toUtf8());
        }
        Optional.ofNullable(first.tls()).ifPresent(builder::tls);
        return builder;
    }

    /// A line to add to the cause of a refused connection; often empty.
    static String remedy(String cause) {
        if (cause.startsWith("NOAUTH") || cause.startsWith("WRONGPASS")) {
            return "\nName the user as --server redis://USER@HOST:PORT, and give --password-file.";
        }
        return cause.contains("certificate")
                ? "\nGive the CA of the nodes' certificates with --ca."
                : "";
    }
}
