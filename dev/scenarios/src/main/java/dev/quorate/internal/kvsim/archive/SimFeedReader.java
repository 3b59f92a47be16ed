package dev.quorate.internal.kvsim.archive;

import dev.quorate.changes.ChangeFeed;
import dev.quorate.changes.ChangesGoneException;
import dev.quorate.changes.FeedChange;
import dev.quorate.changes.FeedPage;
import dev.quorate.changes.FeedTransaction;
import dev.quorate.internal.backups.feed.ArchiveFeed;
import dev.quorate.internal.kvsim.cluster.StoreProcess;
import dev.quorate.types.NodeId;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;

/// Rebuilds a bank from the change feed, through any node. It often forgets the positions that it
/// has not stored, as a killed reader does.
final class SimFeedReader {
    private static final long PAUSE_NANOS_MAX = 200_000_000;

    private final SimBank bank;
    private final Function<NodeId, ArchiveFeed> feeds;
    private FollowedBank state = new FollowedBank();
    private String position = ChangeFeed.ALL;
    private String stored = ChangeFeed.ALL;
    private boolean isReading;

    /// Before this time, changes may be repeated, and the total need not hold.
    private Instant repeatedUntil = Instant.EPOCH;

    /// The time of the last transaction since the position was forgotten.
    private Instant last = Instant.EPOCH;

    SimFeedReader(SimBank bank, Function<NodeId, ArchiveFeed> feeds) {
        this.bank = bank;
        this.feeds = feeds;
    }

    void start() {
        StoreProcess process = isReading ? null : bank.anyProcess();
        if (process != null) {
            isReading = true;
            process.spawn(() -> {
                try {
                    read(feeds.apply(process.id));
                } finally {
                    isReading = false;
                }
            });
        }
        bank.cluster.after(bank.random.nextLong(PAUSE_NANOS_MAX), this::start);
    }

    private void read(ArchiveFeed feed) {
        if (bank.random.chance(0.2)) {
            position = stored;
            last = Instant.EPOCH;
        }
        try {
            if (position.equals(ChangeFeed.ALL)) {
                state = new FollowedBank();
                repeatedUntil = Instant.EPOCH;
            }
            FeedPage page = feed.read(position, _ -> true, Duration.ZERO, () -> false);
            for (FeedTransaction transaction : page.transactions()) {
                apply(transaction);
                stored = bank.random.chance(0.3) ? transaction.position() : stored;
            }
            position = page.position();
            bank.cluster.event("the reader is at " + position);
            stored = bank.random.chance(0.3) ? position : stored;
        } catch (ChangesGoneException _) {
            bank.count("readers that begin again");
            position = ChangeFeed.ALL;
            stored = ChangeFeed.ALL;
            last = Instant.EPOCH;
        } catch (IOException | ArchiveFeed.Off failed) {
            bank.cluster.event("the reader failed: " + failed.getMessage());
        }
    }

    private void apply(FeedTransaction transaction) {
        transaction.changes().forEach(state::apply);
        if (!transaction.isSnapshot() || !transaction.changes().isEmpty()) {
            bank.cluster.event(
                    "the reader gets "
                            + transaction.changes().stream().map(FeedChange::key).toList()
                            + " up to "
                            + transaction.position());
        }
        if (transaction.isSnapshot()) {
            return;
        }
        if (!transaction.time().isAfter(last)) {
            throw bank.cluster.unsafe("the feed gives " + transaction + " after " + last);
        }
        if (transaction.isPartial()) {
            bank.count("divided transactions in the feed");
            // a repetition from an earlier position passes moments that lack this piece
            repeatedUntil = Collections.max(List.of(repeatedUntil, transaction.time()));
            return;
        }
        last = transaction.time();
        if (!last.isBefore(repeatedUntil)) {
            state.dropUnused();
            state.requireWhole(bank, "the feed at " + last);
            bank.count("followed transactions");
            repeatedUntil = last;
        }
    }

    boolean hasReached(long micros) {
        return position.matches("\\d+(\\..*)?")
                && Long.parseLong(position.replaceFirst("\\..*", "")) > micros;
    }

    /// Rule A7: the present position is refused once the segments that led to it are lost, because
    /// those of a clone may have been among them.
    ///
    /// @param feedOf a feed without cached cursors, of the given process
    void requireRefusalWithoutSegments(
            SimBucket bucket, StoreProcess process, Function<SimBucket, ArchiveFeed> feedOf) {
        String reached = position;
        // positions within a backup have nothing to check
        if (!reached.matches("\\d+\\..*")) {
            return;
        }
        ArchiveFeed feed =
                feedOf.apply(bucket.copyWithout(path -> path.startsWith(LocationFaults.SEGMENTS)));
        String[] missing = {"the feed has not replied"};
        process.spawn(() -> {
            try {
                missing[0] =
                        "it gives " + feed.read(reached, _ -> true, Duration.ZERO, () -> false);
            } catch (ChangesGoneException _) {
                missing[0] = "";
            } catch (IOException failed) {
                missing[0] = failed.toString();
            }
        });
        bank.cluster.await("the refusal of " + reached, ArchiveRun.BOUND, () -> missing[0]);
        bank.count("refused positions");
    }

    void require(FollowedBank expected) {
        if (!state.balances().equals(expected.balances())
                || !state.hashes().equals(expected.hashes())) {
            throw bank.cluster.unsafe(
                    "the feed gives %s and %s instead of %s and %s"
                            .formatted(
                                    state.balances(),
                                    state.hashes(),
                                    expected.balances(),
                                    expected.hashes()));
        }
    }
}
