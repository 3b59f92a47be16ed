package dev.quorate.internal.node.identity;

import dev.quorate.api.Outcome;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataState;
import dev.quorate.metadata.MetadataView;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/// Group 0 as a node sees it that replays its log and reaches no other node: nothing is confirmed
/// before [#confirm].
public final class ReplayedGroupZero implements GroupZero {
    private final AtomicInteger questions = new AtomicInteger();
    private final List<MetadataEntry> proposed = new CopyOnWriteArrayList<>();
    private MetadataState state = MetadataState.EMPTY;
    private volatile MetadataView view = MetadataView.EMPTY;
    private volatile boolean confirms;
    private volatile Duration clockCorrection = Duration.ZERO;

    /// Applies one more entry.
    public void applied(MetadataEntry entry) {
        state = state.apply(state.index() + 1, state.index() + 1, entry).state();
        view = state.view();
    }

    /// From now on the view is the present one.
    public void confirm() {
        confirms = true;
    }

    /// The entries that were proposed; none is applied.
    public List<MetadataEntry> proposed() {
        return proposed;
    }

    /// From now on the cluster's time differs from this machine's.
    void correctClock(Duration correction) {
        clockCorrection = correction;
    }

    /// Waits until somebody has asked three times whether the view is the present one.
    public void awaitQuestions() {
        int seen = questions.get();
        Awaitility.await().until(() -> questions.get() >= seen + 3);
    }

    @Override
    public MetadataView view() {
        return view;
    }

    @Override
    public @Nullable MetadataView confirmed(Duration limit) {
        questions.incrementAndGet();
        return confirms ? view : null;
    }

    @Override
    public boolean isCurrent() {
        return confirms;
    }

    @Override
    public long nowMicros() {
        return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now().plus(clockCorrection));
    }

    @Override
    public boolean leads() {
        return false;
    }

    @Override
    public boolean linked(NodeId node) {
        return false;
    }

    @Override
    public Outcome propose(MetadataEntry entry) {
        proposed.add(entry);
        return new Outcome.Unknown("nobody is there");
    }

    @Override
    public MetadataView await(long index, Duration limit) {
        return view;
    }
}
