package dev.quorate.app;

import static org.awaitility.Awaitility.await;

import dev.quorate.types.KeySlot;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;

/// Changes the layout of the soak's cluster: it is compact and spread in turns. While it is spread,
/// vShards move and groups split. One thread at a time uses it.
final class SoakPlacement {
    static final int GROUPS = 3;
    private static final int SPLITS_MAX = 3;

    final AtomicInteger moves = new AtomicInteger();
    final AtomicInteger splits = new AtomicInteger();
    final AtomicInteger spreads = new AtomicInteger();
    final AtomicInteger returns = new AtomicInteger();
    private final SoakOperator operator;
    private final Duration phase;
    private final Random random;
    private final Map<Integer, Integer> owners = new HashMap<>();
    private boolean isSpread;
    private long phaseEndNanos;
    private int movesBeforePhase;

    /// @param phase the least time between two changes of the layout
    SoakPlacement(SoakOperator operator, Duration phase, long seed) {
        this.operator = operator;
        this.phase = phase;
        random = new Random(seed);
    }

    /// Five founders with the Redis store begin spread.
    void makeCompact() {
        await("a compact cluster")
                .atMost(SoakRun.LIMIT)
                .until(() -> changeLayout("compact", new AtomicInteger()));
    }

    void step() {
        boolean isDue = System.nanoTime() - phaseEndNanos >= 0;
        if (!isSpread) {
            isSpread = isDue && changeLayout("spread", spreads);
        } else if (splits.get() < Math.min(spreads.get(), SPLITS_MAX)) {
            operator.attempt(
                    splits, "groups", "split", Integer.toString(1 + random.nextInt(GROUPS)));
        } else if (isDue && moves.get() > movesBeforePhase) {
            isSpread = !changeLayout("compact", returns);
        } else {
            move();
        }
    }

    private boolean changeLayout(String layout, AtomicInteger successes) {
        if (!operator.attempt(successes, "rebalance", layout, "--wait", "--timeout", "3m")) {
            return false;
        }
        SoakRun.print("the cluster is " + layout);
        phaseEndNanos = System.nanoTime() + phase.toNanos();
        movesBeforePhase = moves.get();
        return true;
    }

    /// Moves a vShard that is under load.
    void move() {
        int vshard =
                KeySlot.vshardOf(
                                SoakRun.TAGS
                                        .get(random.nextInt(SoakRun.TAGS.size()))
                                        .getBytes(StandardCharsets.UTF_8))
                        .value();
        int from = owners.getOrDefault(vshard, 1 + vshard % GROUPS);
        int to = 1 + (from + random.nextInt(GROUPS - 1)) % GROUPS;
        if (operator.attempt(
                moves,
                "groups",
                "move",
                Integer.toString(vshard),
                "--to",
                Integer.toString(to),
                "--wait",
                "--timeout",
                "30s")) {
            owners.put(vshard, to);
        }
    }

    /// Whether it has spread the cluster, moved and split, and made it compact again.
    boolean hasReturned() {
        return returns.get() > 0;
    }

    @Override
    public String toString() {
        return "%s spreads, %s returns to compact, %s moves, %s splits"
                .formatted(spreads, returns, moves, splits);
    }
}
