package dev.quorate.internal.check;

import dev.quorate.api.Outcome;
import dev.quorate.internal.types.Backoff;
import dev.quorate.metadata.MetadataEntry;
import java.util.function.Consumer;

/// Proposes the entries of one group's checks, one at a time. Calls are ignored while a proposal is
/// in progress, shortly after a failure, and until this node's view of group 0 has the last one:
/// callers repeat them for as long as they are needed.
final class CheckProposals {
    private static final long PAUSE_NANOS_MIN = 100_000_000;
    private static final long PAUSE_NANOS_MAX = 2_000_000_000;

    private final LedGroup group;
    private boolean isWaiting;
    private long committedIndex;
    private long retryAtNanos;
    private final Backoff backoff = new Backoff(PAUSE_NANOS_MIN, PAUSE_NANOS_MAX);

    CheckProposals(LedGroup group) {
        this.group = group;
        retryAtNanos = group.now().nanos();
    }

    /// Whether a call would be carried out now.
    boolean isReady() {
        return !isWaiting
                && group.now().nanos() - retryAtNanos >= 0
                && group.table().view().index() >= committedIndex;
    }

    void append(CheckEntry entry, Consumer<Outcome.Applied> then) {
        if (isReady()) {
            isWaiting = true;
            group.append(entry, outcome -> ended(outcome, then));
        }
    }

    void commit(MetadataEntry entry, Runnable then) {
        if (isReady()) {
            isWaiting = true;
            group.commit(
                    entry,
                    outcome ->
                            ended(
                                    outcome,
                                    applied -> {
                                        committedIndex = applied.at().index();
                                        then.run();
                                    }));
        }
    }

    private void ended(Outcome outcome, Consumer<Outcome.Applied> then) {
        isWaiting = false;
        if (outcome instanceof Outcome.Applied applied) {
            backoff.reset();
            then.accept(applied);
        } else {
            retryAtNanos = group.now().nanos() + backoff.nextNanos(group.now().nanos());
        }
    }
}
