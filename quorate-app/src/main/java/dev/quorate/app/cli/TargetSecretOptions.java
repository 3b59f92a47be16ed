package dev.quorate.app.cli;

import dev.quorate.app.PrivateFiles;
import dev.quorate.app.redisdata.RedisEndpoint;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The password and certificates for the server that keys are written to.
final class TargetSecretOptions {
    @Option(
            names = "--to-password-file",
            paramLabel = "FILE",
            description = "Password for the target. A user belongs in its URL: redis://USER@HOST.")
    private @Nullable Path password;

    @Option(
            names = "--to-ca",
            paramLabel = "FILE",
            description = "CA of the target's certificate (PEM); default: those of the JDK.")
    private @Nullable Path authority;

    @Option(
            names = "--to-cert",
            paramLabel = "FILE",
            description = "Client certificate for the target (PEM).")
    private @Nullable Path certificate;

    @Option(
            names = "--to-key",
            paramLabel = "FILE",
            description = "Private key of --to-cert (PEM, PKCS #8).")
    private @Nullable Path key;

    RedisEndpoint.Secrets files(PrintWriter err) throws IOException {
        PrivateFiles.warnIfShared(password, err);
        PrivateFiles.warnIfShared(key, err);
        return new RedisEndpoint.Secrets(password, authority, certificate, key);
    }
}
