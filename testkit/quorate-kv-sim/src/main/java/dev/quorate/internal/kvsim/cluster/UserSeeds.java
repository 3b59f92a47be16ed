package dev.quorate.internal.kvsim.cluster;

import dev.quorate.internal.sim.ApplicationScenario;
import dev.quorate.internal.sim.ServiceRun;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.internal.sim.Violation;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/// The seeds of an application's simulation.
public record UserSeeds(long first, int count) {
    public static final UserSeeds DEFAULT = new UserSeeds(1, 20);

    /// Plays each, or only the one that a system property names.
    ///
    /// @throws AssertionError at the first failure; the message names the seed
    public void run(Consumer<SimCluster> play) {
        String only = System.getProperty(ServiceRun.SEED);
        (only == null ? LongStream.range(first, first + count) : LongStream.of(Long.decode(only)))
                .forEach(seed -> run(seed, play));
    }

    private static void run(long seed, Consumer<SimCluster> steps) {
        ApplicationScenario scenario =
                new ApplicationScenario() {
                    @Override
                    public String label() {
                        return "application";
                    }

                    @Override
                    public void play(SimCluster cluster) {
                        steps.accept(cluster);
                    }
                };
        try {
            scenario.run(seed);
        } catch (Violation failure) {
            Throwable cause = failure.getCause();
            String finding =
                    cause == null
                            ? String.valueOf(failure.getMessage()).lines().findFirst().orElse("")
                            : cause.toString();
            throw new AssertionError(
                    "seed 0x%x (-D%s=0x%x runs it alone): %s"
                            .formatted(seed, ServiceRun.SEED, seed, finding),
                    cause);
        }
    }
}
