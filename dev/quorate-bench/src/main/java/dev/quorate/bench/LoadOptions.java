package dev.quorate.bench;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/// The options of the benchmarks of applications.
final class LoadOptions {
    @Option(names = "--seconds", paramLabel = "N", description = "The length of a turn.")
    double seconds = 3;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            description = "The turns of each load and system.")
    int rounds = 5;

    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            description = "For each build of Quorate; PostgreSQL gets a tenth.")
    double warmUpSeconds = 180;

    @Option(
            names = "--spread",
            description = "Also measures a cluster whose vShards are spread over 16 groups.")
    boolean measuresSpread;

    void requireValid(CommandSpec spec) {
        if (!(seconds > 0 && rounds > 0 && warmUpSeconds >= 0)) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--seconds and --rounds must be positive, and --warm-up not negative");
        }
    }
}
