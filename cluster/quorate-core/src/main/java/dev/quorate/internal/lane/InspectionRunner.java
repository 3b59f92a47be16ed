package dev.quorate.internal.lane;

import dev.quorate.internal.check.CheckMessage.AskCopy;
import dev.quorate.internal.check.CheckMessage.AskResults;
import dev.quorate.internal.check.CheckMessage.AskState;
import dev.quorate.internal.check.CheckMessage.Finding;
import dev.quorate.internal.check.CheckMessage.Response;
import dev.quorate.internal.check.CheckMessage.Spans;
import dev.quorate.internal.check.CheckMessage.Stage;
import dev.quorate.internal.core.NodeEffect;
import dev.quorate.internal.core.NodeInput;
import dev.quorate.internal.types.Moment;
import dev.quorate.types.NodeId;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/// Replies to the questions of checks for the machines of one worker, and computes the digests of
/// their states between commands, at a limited rate.
///
/// A digest is computed only while a leader asks for it, so an abandoned check and a replayed entry
/// cost no scan and release their views.
final class InspectionRunner {

    /// Commands wait for at most one step.
    private static final int STEP_BYTES = 32 << 10;

    private static final int STEPS_PER_SECOND_MIN = 100;

    /// While the group serves requests, a digest takes one in so many parts of the lane's time. The
    /// rate alone does not limit that: small rows and indexes cost much time for few bytes.
    private static final int BUSY_DIVISOR = 10;

    private final CheckResources resources;
    private final ScanPace pace;
    private final Completions completions;
    private final SequencedSet<StateDigest> asked = new LinkedHashSet<>();
    private long nowNanos;
    private long steppedNanos;
    private long pauseNanos;
    private boolean hasServed;

    InspectionRunner(CheckResources resources, ScanPace pace, Completions completions) {
        this.pace = pace;
        this.resources = resources;
        this.completions = completions;
    }

    /// Sets the time of the following calls.
    void at(Moment now) {
        nowNanos = now.nanos();
    }

    /// The worker has had entries or a query.
    void served() {
        hasServed = true;
    }

    /// @param machine null if the group's machine is not open
    void inspect(NodeEffect.Inspect request, @Nullable OpenMachine machine) {
        Finding finding = machine == null ? Stage.BEHIND : find(request, machine);
        NodeId asker = request.asker();
        if (asker != null) {
            completions.post(
                    new NodeInput.Inspected(
                            request.group(), asker, new Response(request.question(), finding)));
        }
    }

    private Finding find(NodeEffect.Inspect request, OpenMachine open) {
        return switch (request.question()) {
            case AskResults(long afterIndex) ->
                    new Spans(open.applied().index(), open.digests().resultsAfter(afterIndex));
            case AskState(long index) -> {
                StateDigest digest = open.digests().stateAt(index);
                if (digest == null) {
                    yield open.applied().index() < index ? Stage.BEHIND : Stage.MISSED;
                }
                asked.add(digest);
                yield digest.finding();
            }
            case AskCopy(long number) -> {
                try {
                    yield resources.replaced().keep(request.group(), number, open::checkpoint);
                } catch (Throwable failure) {
                    yield StateDigest.unable(failure);
                }
            }
        };
    }

    /// Does the next step if it is due.
    ///
    /// @return nanoseconds until the next call is due; [Long#MAX_VALUE] for never
    long advance() {
        while (!asked.isEmpty() && !asked.getFirst().isRunning()) {
            asked.removeFirst();
        }
        if (asked.isEmpty()) {
            return Long.MAX_VALUE;
        }
        if (pauseNanos > 0 && nowNanos - steppedNanos < pauseNanos) {
            return pauseNanos - (nowNanos - steppedNanos);
        }
        long rate = resources.bytesPerSecond();
        long beganNanos = resources.nanos().getAsLong();
        long bytes = asked.getFirst().step(Math.clamp(rate / STEPS_PER_SECOND_MIN, 1, STEP_BYTES));
        steppedNanos = nowNanos;
        long byRateNanos = Math.max(1, (long) (bytes * 1e9 / (double) rate));
        long byLoadNanos =
                hasServed ? BUSY_DIVISOR * (resources.nanos().getAsLong() - beganNanos) : 0;
        hasServed = false;
        pauseNanos = pace.pauseAfter(nowNanos, Math.max(byRateNanos, byLoadNanos));
        return pauseNanos;
    }
}
