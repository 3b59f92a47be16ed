package dev.quorate.bench;

import dev.quorate.app.cluster.CommandFailure;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/// The programs of other projects that benchmarks run, from the `PATH`.
enum Program {
    REDIS_SERVER("redis-server", "redis-server", "redis-server"),
    REDIS_BENCHMARK("redis-benchmark", "redis-tools", "redis-server"),
    VALKEY_SERVER("valkey-server", "valkey-server", "valkey-server"),
    ETCD("etcd", "etcd-server", "etcd"),
    POSTGRES("postgres", "postgresql", "postgresql"),
    IP("ip", "iproute2", ""),
    UNSHARE("unshare", "util-linux", ""),
    NSENTER("nsenter", "util-linux", ""),
    SETPRIV("setpriv", "util-linux", "");

    private final String command;
    private final String debianPackage;
    private final String condaPackage;

    /// @param condaPackage empty for a part of the operating system
    Program(String command, String debianPackage, String condaPackage) {
        this.command = command;
        this.debianPackage = debianPackage;
        this.condaPackage = condaPackage;
    }

    String command() {
        return command;
    }

    boolean isInstalled() {
        return find().isPresent();
    }

    private Optional<Path> find() {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
                .map(directory -> Path.of(directory, command))
                .filter(Files::isExecutable)
                .findFirst();
    }

    /// Where it is installed; see [#require].
    Path path() {
        require();
        return find().orElseThrow();
    }

    /// @throws CommandFailure that says how to install it, if it is missing
    void require() {
        if (!isInstalled() && condaPackage.isEmpty()) {
            throw new CommandFailure(
                    "%s is not on the PATH. Install the package %s."
                            .formatted(command, debianPackage));
        }
        if (!isInstalled()) {
            throw new CommandFailure(
                    ("%s is not on the PATH. Install it from Debian (apt-get install %s), or from"
                         + " conda-forge (micromamba create -p DIR -c conda-forge %s) and add"
                         + " DIR/bin to the PATH.")
                            .formatted(command, debianPackage, condaPackage));
        }
    }

    /// The first line that it prints for `--version`.
    String version() throws IOException {
        require();
        Process process =
                new ProcessBuilder(command, "--version").redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return output.lines().findFirst().orElse(command);
    }
}
