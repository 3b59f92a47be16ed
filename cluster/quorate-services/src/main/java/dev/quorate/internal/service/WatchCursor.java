package dev.quorate.internal.service;

import dev.quorate.api.Outcome;
import dev.quorate.api.Outcome.Applied;
import dev.quorate.api.Outcome.Code;
import dev.quorate.api.Outcome.Rejected;
import dev.quorate.api.Outcome.Retry;
import dev.quorate.api.Outcome.Unknown;
import dev.quorate.internal.types.Backoff;
import dev.quorate.service.Change;
import dev.quorate.types.GroupId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The position of a watch, and its decisions: what to ask which replica, and what follows from a
/// reply. It has no thread and no clock, so the simulator runs it too.
///
/// The caller alternates [#next] and [#replied], and passes each the epoch that its routing table
/// has for the watched key at that moment; 0 if it has none.
///
/// An epoch may begin with six digits that name the history of the data (ADR 21): a log index means
/// something else in another cluster, and after a restore or a recovery.
public final class WatchCursor {
    /// Twelve digits remain for the epoch itself, which is an index in the log of group 0.
    static final long EPOCHS = 1_000_000_000_000L;

    private static final long PAUSE_NANOS_MIN = 10_000_000;
    private static final long PAUSE_NANOS_MAX = 1_000_000_000;

    /// How long the routing table may be behind a position that no replica has confirmed. After
    /// that the position is taken for one of another cluster.
    private static final long BEHIND_NANOS_MAX = 60_000_000_000L;

    /// What the caller does next.
    public sealed interface Step {
        /// Send a request, and pass its outcome to [WatchCursor#replied].
        ///
        /// @param follows whether to send the whole request; otherwise only its index, for a
        ///   [ChangeReport]
        /// @param asksLeader whether the leader must answer, and not any replica
        record Ask(WatchRequest request, boolean follows, boolean asksLeader) implements Step {}

        /// Pass changes to the consumer. They are all up to the position `epoch`, `upTo`.
        record Deliver(List<Change> changes, long epoch, long upTo) implements Step {}

        /// Wait; possibly for no time.
        record Pause(long nanos) implements Step {}

        /// End the watch: changes that it needs are gone.
        ///
        /// @param index the owner keeps all changes after this one
        record Gone(long index) implements Step {}

        /// End the watch: the key has moved without its changes, or the position is of another
        /// history.
        record Moved() implements Step {}

        /// End the watch: no retry can succeed.
        record Refused(Rejected refusal) implements Step {}
    }

    // 0 while the position names none
    private long history;
    private boolean isOfOtherHistory;
    private long epoch;
    private long index;
    private boolean asksLeader;
    private boolean waits;
    private final Backoff backoff = new Backoff(PAUSE_NANOS_MIN, PAUSE_NANOS_MAX);
    private long entropy;
    private long behindNanos;

    // the group of the last reply
    private @Nullable GroupId group;

    /// Starts after a position.
    ///
    /// @param epoch 0 for the present one
    public WatchCursor(long epoch, long index) {
        this(epoch, index, /* entropy= */ 0);
    }

    /// Starts after a position, with a jitter of its own: the watches of a group fail together.
    ///
    /// @param entropy a number that differs between watches
    public WatchCursor(long epoch, long index, long entropy) {
        this.entropy = entropy;
        history = epoch / EPOCHS;
        this.epoch = epoch % EPOCHS;
        this.index = index;
    }

    /// The number that is added to each epoch of a history.
    ///
    /// @param hash identifies the history
    public static long epochOffset(long hash) {
        return (100_000L + Math.floorMod(hash, 900_000)) * EPOCHS;
    }

    /// The epoch of the present position, with its history.
    public long epoch() {
        return history * EPOCHS + epoch;
    }

    /// Whether the cause of [Step.Moved] is a position of another history.
    public boolean isOfOtherHistory() {
        return isOfOtherHistory;
    }

    /// The first step, and the one after a [Step.Deliver] or [Step.Pause].
    ///
    /// @param canFollow whether all replicas answer a [WatchRequest]
    public Step next(long routedEpoch, boolean canFollow) {
        long ownerHistory = routedEpoch / EPOCHS;
        long ownerEpoch = routedEpoch % EPOCHS;
        history = history == 0 ? ownerHistory : history;
        epoch = epoch == 0 ? ownerEpoch : epoch;
        isOfOtherHistory = ownerHistory != history;
        // a routing table without a history may be from just before the end of an upgrade
        if (isOfOtherHistory && ownerHistory != 0) {
            return new Step.Moved();
        }
        if (isOfOtherHistory || (canFollow && ownerEpoch < epoch)) {
            // an earlier owner would take the index for one of its own log
            Step.Pause pause = backOff();
            behindNanos += group == null ? pause.nanos() : 0;
            return behindNanos > BEHIND_NANOS_MAX ? new Step.Moved() : pause;
        }
        if (!canFollow && ownerEpoch != 0 && ownerEpoch != epoch) {
            return new Step.Moved();
        }
        return new Step.Ask(
                new WatchRequest(epoch, index, ownerEpoch, waits), canFollow, asksLeader);
    }

    /// The step after a request.
    public Step replied(Step.Ask asked, Outcome outcome, long routedEpoch) {
        long ownerEpoch = routedEpoch % EPOCHS;
        if (ownerEpoch != asked.request().ownerEpoch() || routedEpoch / EPOCHS != history) {
            return new Step.Pause(0); // either owner may have answered
        }
        return switch (outcome) {
            case Applied applied -> answered(asked, applied);
            case Rejected refusal when refusal.code() == Code.TIMEOUT -> {
                waits = false; // renews the position
                yield new Step.Pause(0);
            }
            // a key's group may have been merged, or be new
            case Rejected refusal when refusal.code() == Code.NO_SUCH_GROUP && epoch > 0 ->
                    backOff();
            case Rejected refusal when refusal.retry() == Retry.NEVER -> new Step.Refused(refusal);
            case Rejected _, Unknown _ -> backOff();
        };
    }

    private Step answered(Step.Ask asked, Applied applied) {
        if (!asked.follows() && group != null && !group.equals(applied.group())) {
            return new Step.Moved();
        }
        group = applied.group();
        backoff.reset();
        WatchReply reply =
                asked.follows()
                        ? WatchReply.decode(applied.result())
                        : new WatchReply(epoch, ChangeReport.decode(applied.result()));
        return switch (reply.report()) {
            case ChangeReport.Changes(List<Change> changes, long upTo) -> {
                epoch = reply.epoch();
                index = upTo;
                asksLeader = false;
                waits = true;
                yield new Step.Deliver(changes, epoch(), upTo);
            }
            case ChangeReport.Compacted(long begins) -> {
                // the leader may keep more than a replica that has restarted or lags
                asksLeader = true;
                yield asked.asksLeader() ? new Step.Gone(begins) : new Step.Pause(0);
            }
        };
    }

    private Step.Pause backOff() {
        waits = false;
        return new Step.Pause(backoff.nextNanos(entropy++));
    }
}
