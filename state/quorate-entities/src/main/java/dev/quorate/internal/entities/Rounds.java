package dev.quorate.internal.entities;

import dev.quorate.internal.node.Scheduler;
import dev.quorate.internal.types.ClusterFeature;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.RestoreState;
import dev.quorate.node.Queries;
import dev.quorate.node.RejectedException;
import dev.quorate.node.UnknownException;
import dev.quorate.types.VShardId;
import dev.quorate.types.VShardSet;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Work in the background that goes through the entities of a type, some vShards at a time.
final class Rounds {
    private static final Logger LOG = LoggerFactory.getLogger(Rounds.class);
    private static final long IDLE_NANOS = 1_000_000_000;
    private static final long ENTITIES_OF_ROUND = 2_000;
    private static final Duration LISTING_LIMIT = Duration.ofMinutes(10);

    private Rounds() {}

    /// Runs rounds on a thread of their own until the node closes, while its program is accepted.
    ///
    /// @param round returns the pause after it, in nanoseconds; negative if it had nothing to do
    static void repeat(OutboxPort port, LongSupplier round) {
        Scheduler scheduler = port.node.scheduler();
        scheduler.after(
                IDLE_NANOS,
                () ->
                        scheduler.spawn(() -> {
                            while (!port.isClosed()) {
                                long pauseNanos = attempt(port, round);
                                scheduler.sleep(pauseNanos < 0 ? IDLE_NANOS : pauseNanos);
                            }
                        }));
    }

    private static long attempt(OutboxPort port, LongSupplier round) {
        try {
            return port.handlers.context().get().isAccepted() ? round.getAsLong() : -1;
        } catch (RejectedException | UnknownException | CancellationException failure) {
            LOG.debug("A round in the background is repeated: {}", failure.toString());
        } catch (RuntimeException failure) {
            if (!port.isClosed()) {
                LOG.warn("A round in the background has failed, and is repeated", failure);
            }
        }
        return -1;
    }

    /// Whether the cluster can serve the queries and requests of rounds.
    static boolean arePossible(OutboxPort port) {
        MetadataView view = port.zero.view();
        return ClusterFeature.BACKFILLS.isIn(view.version())
                && port.zero.closed() == null
                && RestoreState.in(view.settings()) == null;
    }

    /// How many vShards a round takes, of a type with so many entities.
    static int vshardsFor(long entities) {
        return Math.clamp(
                VShardId.COUNT * ENTITIES_OF_ROUND / Math.max(1, entities), 1, VShardId.COUNT / 8);
    }

    /// The queries of one round.
    static Queries over(OutboxPort port, List<Integer> vshards) {
        return port.queries()
                .within(LISTING_LIMIT)
                .over(VShardSet.of(vshards.stream().map(VShardId::new).toList()));
    }
}
