package dev.quorate.bench;

import dev.quorate.app.cluster.DevProcess;
import dev.quorate.app.cluster.ReadyFile;
import dev.quorate.internal.storage.files.DurableFiles;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// A benchmark of a new cluster of three nodes, which is deleted afterwards.
abstract class ClusterBench implements Callable<Integer> {
    @SuppressWarnings("NullAway.Init") // set by picocli
    @Spec
    private CommandSpec spec;

    @Option(
            names = "--groups",
            defaultValue = "16",
            description = "Number of groups (default: ${DEFAULT-VALUE}).")
    private int groups;

    @Option(
            names = "--dir",
            defaultValue = ".quorate/bench",
            description = "Directory of the cluster (default: ${DEFAULT-VALUE}).")
    private Path directory = Path.of(".quorate", "bench");

    @Override
    public final Integer call() throws IOException {
        check();
        Files.createDirectories(directory);
        Path home = Files.createTempDirectory(directory, "cluster-");
        try {
            try (DevProcess dev = QuorateBuild.CURRENT.startCluster(home, groups)) {
                measure(dev.ready().nodes());
            }
            measureOthers(home);
        } finally {
            DurableFiles.deleteTree(home);
        }
        return 0;
    }

    /// Checks the options.
    ///
    /// @throws dev.quorate.app.cluster.CommandFailure if one is not allowed
    abstract void check();

    abstract void measure(List<ReadyFile.Node> nodes) throws IOException;

    /// Runs when the cluster has stopped.
    ///
    /// @param home for the data of other systems
    void measureOthers(Path home) throws IOException {}

    final int groups() {
        return groups;
    }

    final void say(String line) {
        PrintWriter out = spec.commandLine().getOut();
        out.println(line);
        out.flush();
    }
}
