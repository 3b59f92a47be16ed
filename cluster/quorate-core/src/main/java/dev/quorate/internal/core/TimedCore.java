package dev.quorate.internal.core;

import dev.quorate.internal.types.Moment;
import java.util.function.Supplier;

/// Passes inputs to a node, each with a time that was read after the input had arrived.
///
/// A process may pause at any point and then continue with inputs that arrived meanwhile. With one
/// time for a whole turn, a promise would count from before its request arrived and end too early,
/// and a lease would be checked at a time before the read arrived, although it has ended since
/// (rule R11).
public final class TimedCore {
    private final NodeCore core;
    private final Supplier<Moment> clock;
    private final NodeEffects out;

    /// @param clock reads the node's clocks
    /// @param out takes all effects
    public TimedCore(NodeCore core, Supplier<Moment> clock, NodeEffects out) {
        this.core = core;
        this.clock = clock;
        this.out = out;
    }

    /// Processes an input, as [NodeCore#step] does.
    public void step(NodeInput input) {
        core.step(clock.get(), input, out);
    }

    /// Steps a wakeup if the node's deadline has passed.
    ///
    /// @return whether it had passed
    public boolean wake() {
        Moment now = clock.get();
        boolean due = now.nanos() - core.nextDeadlineNanos() >= 0;
        if (due) {
            core.step(now, new NodeInput.Wakeup(), out);
        }
        return due;
    }

    /// Ends a turn, as [NodeCore#flush] does.
    public void flush() {
        core.flush(clock.get(), out);
    }
}
