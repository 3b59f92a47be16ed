package dev.quorate.internal.node.call.stepped;

import dev.quorate.api.Outcome;
import dev.quorate.internal.coordination.CoordinationEffect;
import dev.quorate.internal.coordination.CoordinationMachine;
import dev.quorate.internal.node.Scheduler;
import dev.quorate.internal.node.runtime.MetadataPort;
import dev.quorate.internal.types.Moment;
import dev.quorate.metadata.MetadataView;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/// Runs a [CoordinationMachine] as an actor: inputs are queued, and one task at a time steps the
/// machine with them in their order. No method blocks. Thread-safe.
///
/// @param <M> the machine
public final class MachineDriver<M extends CoordinationMachine> {
    private static final int TURN_INPUTS_MAX = 1_024;

    private final MetadataPort zero;
    private final Scheduler scheduler;
    private final Executor executor;
    private final M machine;
    private final Queue<Consumer<M>> inputs = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isPlanned = new AtomicBoolean();
    private volatile boolean isBusy;

    // only turns use these
    private boolean hasTimer;
    private long timerNanos;

    /// Creates the driver and its machine.
    ///
    /// @param executor runs turns later, never in the calling thread's stack
    public MachineDriver(
            MetadataPort zero,
            Scheduler scheduler,
            Executor executor,
            Function<MachineDriver<M>, M> creation) {
        this.zero = zero;
        this.scheduler = scheduler;
        this.executor = executor;
        machine = creation.apply(this);
        zero.onUpdate(this::viewChanged);
    }

    /// The node's clocks.
    public Moment now() {
        return new Moment(scheduler.nanos(), scheduler.wallMicros());
    }

    /// Queues an input for the next turn.
    public void post(Consumer<M> input) {
        inputs.add(input);
        plan();
    }

    /// Proposes an entry for the machine.
    public void send(CoordinationEffect.Propose propose) {
        deliver(
                zero.submit(propose.entry(), propose.limit()),
                (to, outcome) -> to.replied(propose.attempt(), outcome));
    }

    /// Passes the outcome of a request to the machine.
    public void deliver(CompletableFuture<Outcome> request, BiConsumer<M, Outcome> receiver) {
        var _ =
                request.exceptionally(
                                failure -> new Outcome.Unknown("group 0 did not reply: " + failure))
                        .thenAccept(outcome -> post(to -> receiver.accept(to, outcome)));
    }

    private void viewChanged() {
        if (isBusy) {
            post(_ -> {});
        }
    }

    private void plan() {
        if (isPlanned.compareAndSet(false, true)) {
            executor.execute(this::run);
        }
    }

    private void run() {
        try {
            turn();
        } finally {
            isPlanned.set(false);
            if (!inputs.isEmpty()) {
                plan();
            }
        }
    }

    private void turn() {
        isBusy = true; // before the view is read, so that no later one is missed
        // before the clocks are read, so that no input is newer than they are
        List<Consumer<M>> taken = new ArrayList<>();
        while (taken.size() < TURN_INPUTS_MAX && !inputs.isEmpty()) {
            taken.add(inputs.remove());
        }
        MetadataView view = zero.view();
        Moment now = now();
        machine.observe(now, zero.nowMicros(), zero.latestMicros(), view);
        taken.forEach(input -> input.accept(machine));
        do {
            machine.advance();
        } while (machine.waitNanos() == 0);
        long waitNanos = machine.waitNanos();
        isBusy = waitNanos != Long.MAX_VALUE;
        if (isBusy && (!hasTimer || waitNanos < timerNanos - now.nanos())) {
            long atNanos = now.nanos() + waitNanos;
            hasTimer = true;
            timerNanos = atNanos;
            scheduler.after(waitNanos, () -> post(_ -> hasTimer &= timerNanos != atNanos));
        }
    }
}
