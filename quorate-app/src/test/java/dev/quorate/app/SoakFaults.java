package dev.quorate.app;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// A seeded sequence of faults. Two such sequences run side by side, so that their faults overlap,
/// and some groups lose their majority.
final class SoakFaults {
    enum Kind {
        KILL,
        DEPLOYMENT,
        WIPE,
        PAUSE,
        CUT_LINK,
        ISOLATION,
        HUNG_DISK,
        FULL_DISK,
        WRONG_CLOCK,
        PAYMENT_OUTAGE
    }

    private static final Set<Kind> RESTARTS = EnumSet.of(Kind.KILL, Kind.DEPLOYMENT, Kind.WIPE);

    private final List<SoakNode> victims;
    private final List<Kind> kinds;
    private final SoakPayments payments;
    private final Random random;
    private final List<Kind> round = new ArrayList<>();

    /// @param victims nodes that no other sequence disturbs
    SoakFaults(List<SoakNode> victims, Set<Kind> kinds, SoakPayments payments, long seed) {
        this.victims = victims;
        this.kinds = List.copyOf(kinds);
        this.payments = payments;
        random = new Random(seed);
    }

    /// Causes one fault, and ends it. Each kind occurs once in a round.
    void next() throws IOException, InterruptedException {
        if (round.isEmpty()) {
            round.addAll(kinds);
            Collections.shuffle(round, random);
        }
        Kind kind = round.removeLast();
        List<SoakNode> eligible =
                victims.stream()
                        .filter(one ->
                                one.number != SoakSamples.WITNESS || !RESTARTS.contains(kind))
                        .toList();
        SoakNode node = eligible.get(random.nextInt(eligible.size()));
        Duration time = Duration.ofSeconds(1 + random.nextInt(random.nextBoolean() ? 8 : 25));
        SoakRun.print("%s of %s for %d s".formatted(kind, node, time.toSeconds()));
        SoakRun.Step repair = cause(kind, node);
        pass(time);
        repair.run();
        node.awaitReady();
        if (kind == Kind.WIPE) {
            // a second loss before the first is repaired could take a majority of the copies
            SoakOperator.awaitWhole(node);
        }
        SoakRun.print("%s has recovered".formatted(node));
        pass(Duration.ofSeconds(random.nextInt(20)));
    }

    /// Returns what ends the fault.
    private SoakRun.Step cause(Kind kind, SoakNode node) throws IOException, InterruptedException {
        return switch (kind) {
            case KILL -> {
                node.end("KILL");
                yield node::launch;
            }
            case DEPLOYMENT -> {
                node.end("TERM");
                node.deployment++;
                yield node::launch;
            }
            case WIPE -> {
                node.end("KILL");
                node.wipe();
                yield node::launch;
            }
            case PAUSE -> {
                node.signal("STOP");
                yield () -> node.signal("CONT");
            }
            case CUT_LINK ->
                    cut(
                            node,
                            "10.0.0."
                                    + (1
                                            + (node.number + random.nextInt(SoakRun.NODES - 1))
                                                    % SoakRun.NODES));
            // clients still reach it
            case ISOLATION -> cut(node, "10.0.0.0/29");
            case HUNG_DISK -> {
                Path flag = Files.createFile(node.file("hung"));
                yield () -> Files.delete(flag);
            }
            case FULL_DISK -> {
                Path filler = node.disk.resolve("filler");
                // ends with an error when no byte is left
                new ProcessBuilder("dd", "if=/dev/zero", "of=" + filler, "bs=1M").start().waitFor();
                yield () -> Files.delete(filler);
            }
            case WRONG_CLOCK -> {
                node.shiftClock(List.of(-3600, -5, 5, 3600).get(random.nextInt(4)));
                yield () -> node.shiftClock(0);
            }
            case PAYMENT_OUTAGE -> {
                payments.isDown = true;
                yield () -> payments.isDown = false;
            }
        };
    }

    private SoakRun.Step cut(SoakNode node, String peers) throws IOException {
        node.firewall(
                """
                add table ip cut
                add chain ip cut in { type filter hook input priority -1; }
                add chain ip cut out { type filter hook output priority -1; }
                add rule ip cut in iif eth0 ip saddr %1$s drop
                add rule ip cut out oif eth0 ip daddr %1$s %2$s
                """
                        .formatted(peers, random.nextBoolean() ? "drop" : "accept"));
        return () -> node.firewall("delete table ip cut\n");
    }

    private static void pass(Duration time) throws InterruptedException {
        TimeUnit.MILLISECONDS.sleep(time.toMillis());
    }
}
