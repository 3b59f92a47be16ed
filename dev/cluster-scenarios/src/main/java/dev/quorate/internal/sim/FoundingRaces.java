package dev.quorate.internal.sim;

import dev.quorate.internal.enrolment.Formation;
import dev.quorate.internal.enrolment.InquiryReply;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Holds messages back and wipes founders between the steps of a founding. Random faults reach
/// these orders only once in thousands of seeds.
final class FoundingRaces {
    private static final long MILLI = 1_000_000;
    private static final long WAIT_NANOS_MAX = 20_000 * MILLI;

    private final FormationRun run;
    private final List<Runnable> held = new ArrayList<>();
    private boolean holdsAdmissions;
    private BiPredicate<FormingMachine, FormingMachine> holdsInquiry = (_, _) -> false;
    private @Nullable FormingMachine mute;

    FoundingRaces(FormationRun run) {
        this.run = run;
    }

    /// Plays one race among founders that are starting.
    void play(List<FormingMachine> founders) {
        if (founders.size() == 3 && run.random.nextBoolean()) {
            passMembershipOn(founders.get(0), founders.get(1), founders.get(2));
        } else {
            deliverAdmissionsLate(founders.getFirst());
        }
        holdsAdmissions = false;
        holdsInquiry = (_, _) -> false;
        held.forEach(Runnable::run);
    }

    /// The first founder admits the others, loses its disk and founds again before they get that
    /// reply.
    private void deliverAdmissionsLate(FormingMachine first) {
        holdsAdmissions = true;
        await(() -> !held.isEmpty());
        run.reinstall(first);
        await(() -> first.seat != null);
        run.runFor(run.random.nextLong(run.random.pick(List.of(MILLI, 2 * Formation.ROUND_NANOS))));
    }

    /// Each founder is empty when the first one asks it, but never all at once.
    private void passMembershipOn(FormingMachine first, FormingMachine early, FormingMachine late) {
        mute = early;
        await(() -> late.seat != null);
        run.reinstall(first);
        run.runFor(Formation.OBJECTION_NANOS);
        holdsInquiry = (from, to) -> from.equals(first) && to.equals(late);
        await(() -> !held.isEmpty());
        run.runFor(50 * MILLI);
        mute = null;
        await(() -> early.seat != null);
        run.reinstall(late);
        run.runFor(50 * MILLI);
    }

    /// Whether the machine's inquiries fail at once.
    boolean isMute(FormingMachine machine) {
        return machine.equals(mute);
    }

    void deliverInquiry(FormingMachine from, FormingMachine to, Runnable arrival) {
        deliver(holdsInquiry.test(from, to), arrival);
    }

    void deliverReply(InquiryReply reply, Runnable arrival) {
        deliver(holdsAdmissions && reply instanceof InquiryReply.Admitted, arrival);
    }

    private void deliver(boolean isHeld, Runnable arrival) {
        if (isHeld) {
            held.add(arrival);
        } else {
            run.after(run.messageDelay(), arrival);
        }
    }

    /// Other faults may prevent the condition; the race then continues without it.
    private void await(BooleanSupplier condition) {
        long endNanos = run.now() + WAIT_NANOS_MAX;
        boolean hasRun = true;
        while (hasRun && !condition.getAsBoolean()) {
            hasRun = run.world.events.next(endNanos);
        }
    }
}
