package dev.quorate.internal.sim;

import dev.quorate.internal.sim.TrafficRun.Counts;
import dev.quorate.internal.sim.TrafficRun.Setup;
import dev.quorate.metadata.ClusterTopology;
import dev.quorate.types.VShardId;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// The command `quorate sim messages`: prints what nodes send in clusters of several sizes.
///
/// `--groups` (5) and `--writes` (100 per second) are per node, and `--seconds` (10) is the length
/// of each count.
final class MessagesCommand {
    static final String NAME = "messages";

    private static final String USAGE =
            "usage: quorate sim messages [--nodes 9,40,160] [--groups PER_NODE]"
                    + " [--writes PER_NODE_AND_SECOND] [--seconds N] [--seed S]";
    private static final int WRITES_MAX = 10_000;
    private static final int SECONDS_MAX = 3_600;

    private MessagesCommand() {}

    /// Returns 0, or 1 if a run failed, or 2 if the arguments are invalid.
    static int run(List<String> arguments, PrintWriter out) {
        List<Setup> setups;
        try {
            setups = parse(arguments);
        } catch (IllegalArgumentException wrong) {
            out.println(wrong.getMessage());
            return 2;
        }
        List<Counts> all = new ArrayList<>();
        for (Setup setup : setups) {
            out.printf("simulating %d nodes with %d groups%n", setup.nodes(), setup.groups());
            try {
                all.add(new TrafficRun(setup).play());
            } catch (Violation violation) {
                out.println(violation.getMessage());
                return 1;
            }
        }
        out.printf(
                "%nFrames / bytes sent per simulated second, with %d replicas per group. Gossip is"
                        + " the failure detector.%nNot counted: the overhead of QUIC, keepalives"
                        + " of links, and one size report per minute.%n",
                TrafficRun.REPLICAS);
        new TrafficTable(all.stream().map(Counts::idle).toList()).print("idle", out);
        new TrafficTable(all.stream().map(Counts::loaded).toList())
                .print(setups.getFirst().writesPerNode() + " writes/s per node", out);
        return 0;
    }

    /// The command that repeats a run.
    static String replay(Setup setup) {
        return "./quorate sim messages --nodes %d --groups %d --writes %d --seconds %d --seed 0x%x"
                .formatted(
                        setup.nodes(),
                        setup.groupsPerNode(),
                        setup.writesPerNode(),
                        setup.seconds(),
                        setup.seed());
    }

    private static List<Setup> parse(List<String> arguments) {
        List<Integer> sizes = List.of(9, 40, 160);
        int groups = 5;
        int writes = 100;
        int seconds = 10;
        long seed = 1;
        for (int at = 0; at < arguments.size(); at += 2) {
            String option = arguments.get(at);
            if (at + 1 == arguments.size()) {
                throw new IllegalArgumentException(option + " lacks a value; " + USAGE);
            }
            String value = arguments.get(at + 1);
            switch (option) {
                case "--nodes" -> sizes = sizes(value);
                case "--groups" -> groups = number(option, value, 1, VShardId.COUNT);
                case "--writes" -> writes = number(option, value, 1, WRITES_MAX);
                case "--seconds" -> seconds = number(option, value, 1, SECONDS_MAX);
                case "--seed" -> seed = RecordedSeed.numberOf(value);
                default ->
                        throw new IllegalArgumentException(
                                "unknown option " + option + "; " + USAGE);
            }
        }
        List<Setup> setups = new ArrayList<>();
        for (int nodes : sizes) {
            if (nodes * groups > VShardId.COUNT) {
                throw new IllegalArgumentException(
                        "%d nodes with %d groups each have more groups than the %d vShards; lower --groups"
                                .formatted(nodes, groups, VShardId.COUNT));
            }
            setups.add(new Setup(nodes, groups, writes, seconds, seed));
        }
        return setups;
    }

    private static List<Integer> sizes(String text) {
        return Stream.of(text.split(",", -1))
                .map(one -> number("--nodes", one, TrafficRun.REPLICAS, ClusterTopology.NODES_MAX))
                .toList();
    }

    private static int number(String option, String text, int least, int most) {
        int number = text.matches("[0-9]{1,9}") ? Integer.parseInt(text) : -1;
        if (number < least || number > most) {
            throw new IllegalArgumentException(
                    "%s takes numbers from %d to %d, not '%s'"
                            .formatted(option, least, most, text));
        }
        return number;
    }
}
