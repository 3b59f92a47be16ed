package dev.quorate.internal.kvsim.entities;

import dev.quorate.entity.Entity;
import dev.quorate.entity.EntityHandle;
import dev.quorate.entity.Sorted;
import dev.quorate.entity.Tasks;
import dev.quorate.internal.node.Scheduler;
import dev.quorate.message.Read;
import dev.quorate.message.Refusal;
import dev.quorate.message.Write;
import dev.quorate.service.Since;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Entities that pass money on by messages and tasks, and count what arrives twice or out of order.
/// All balances sum up to 0 once the outboxes are empty.
public final class Purses {
    public static final String PURSE = "purse";

    private static final int PAYOUTS_MAX = 3;

    /// The tasks that have no result yet, by their numbers.
    private static final Sorted<Long, String> OPEN = Sorted.of("open", Long.class, String.class);

    /// What becomes of a payment.
    public enum Fate {
        ARRIVES,
        /// The sender's handler throws after it has sent.
        UNDONE,
        REFUSED,
        /// The receiver sends the money on.
        FORWARDED,
        /// The new program sends it with a message of version 2.
        NEW
    }

    /// The state of one entity.
    ///
    /// @param sent the number of the last message to each key
    /// @param faults what has arrived twice, out of order, or with another id
    public record Purse(
            long balance,
            Map<String, Long> sent,
            Map<String, Long> received,
            long tasks,
            String faults) {
        Purse plus(long amount) {
            return new Purse(balance + amount, sent, received, tasks, faults);
        }

        Purse unless(boolean holds, Object fault) {
            return holds ? this : new Purse(balance, sent, received, tasks, faults + fault);
        }
    }

    public record Pay(String to, long amount, Fate fate) implements Write<Boolean> {}

    public record PayLater() implements Write<Boolean> {}

    record Credit(String from, long number, long amount, Fate fate) implements Write<Boolean> {}

    @Since(2)
    record NewCredit(Credit credit) implements Write<Boolean> {}

    public record Withdraw(long amount, boolean isRefused) implements Write<Boolean> {}

    record Payout(long number, long amount, boolean isRefused) {}

    record Paid(String id, Payout payout) implements Write<Boolean> {}

    public record Show() implements Read<Purse> {}

    public record Delete() implements Write<Boolean> {}

    /// A guest starts a task, sends a message that is refused, and deletes itself.
    public record Visit(String purse) implements Write<Boolean> {}

    record Farewell() implements Write<Boolean> {}

    public record Exists() implements Read<Boolean> {}

    private @Nullable SimEntities program;
    private final List<String> keys;
    private final Map<String, String> taskIds = new TreeMap<>();
    public final Entity<Purse> oldType = type(/* isNew= */ false);
    public final Entity<Purse> newType =
            type(/* isNew= */ true).onWrite(NewCredit.class, this::newCredit);
    public final Entity<Boolean> guest =
            Entity.of("guest", false)
                    .onWrite(Visit.class, Purses::visit)
                    .onWrite(Farewell.class, (one, _) -> one.set(true))
                    .onRefused(Credit.class, (one, _, _) -> one.set(true))
                    .onRead(Exists.class, (one, _) -> one.exists());

    /// Whether handlers and tasks throw at random.
    public boolean misbehaves;

    /// Whether the cluster was restored, and no operator has resumed its tasks.
    public boolean isPaused;

    public Purses(List<String> keys) {
        this.keys = keys;
    }

    public void runIn(SimEntities running) {
        program = running;
    }

    private SimEntities program() {
        return Objects.requireNonNull(program);
    }

    private void misbehave(String where) {
        if (misbehaves && program().random.chance(0.08)) {
            program().count("failures of " + where);
            throw new IllegalStateException("a fault in " + where);
        }
    }

    private Entity<Purse> type(boolean isNew) {
        return Entity.of(PURSE, new Purse(0, Map.of(), Map.of(), 0, ""))
                .with(OPEN)
                .onWrite(Pay.class, (purse, pay) -> pay(purse, pay, isNew))
                .onWrite(
                        PayLater.class,
                        (purse, _) -> {
                            purse.wakeAt(purse.time().plusMillis(30));
                            return true;
                        })
                .onTimer(purse ->
                        pay(purse, new Pay(program().random.pick(keys), 7, Fate.ARRIVES), isNew))
                .onWrite(Credit.class, this::credit)
                .onRefused(
                        Credit.class,
                        (purse, credit, _) -> {
                            purse.set(purse.get().plus(credit.amount()));
                            misbehave("refusals");
                            program().count("refused messages");
                        })
                .onWrite(Withdraw.class, Purses::withdraw)
                .onWrite(Paid.class, (purse, paid) -> end(purse, paid.payout(), paid.id()))
                .onRefused(Payout.class, (purse, payout, _) -> end(purse, payout, null))
                .onWrite(
                        Delete.class,
                        (purse, _) -> {
                            purse.delete();
                            return true;
                        })
                .onRead(
                        Show.class,
                        (purse, _) -> purse.get().unless(purse.size(OPEN) == 0, "open tasks"));
    }

    private static Map<String, Long> with(Map<String, Long> known, String key, long number) {
        Map<String, Long> all = new TreeMap<>(known);
        all.put(key, number);
        return all;
    }

    private static boolean pay(EntityHandle<Purse> purse, Pay pay, boolean isNew) {
        Purse old = purse.get();
        long number = old.sent().getOrDefault(pay.to(), 0L) + (pay.fate() == Fate.REFUSED ? 0 : 1);
        purse.set(
                new Purse(
                        old.balance() - pay.amount(),
                        with(old.sent(), pay.to(), number),
                        old.received(),
                        old.tasks(),
                        old.faults()));
        Credit credit = new Credit(purse.key(), number, pay.amount(), pay.fate());
        purse.send(
                PURSE, pay.to(), isNew && pay.fate() == Fate.NEW ? new NewCredit(credit) : credit);
        if (pay.fate() == Fate.UNDONE) {
            throw new Refusal("undone");
        }
        return true;
    }

    private boolean newCredit(EntityHandle<Purse> purse, NewCredit message) {
        if (program().hasOldNodes()) {
            fail(message + " is delivered while a node has the old program");
        }
        return credit(purse, message.credit());
    }

    private void fail(String fault) {
        program()
                .cluster
                .after(
                        0,
                        () -> {
                            throw program().cluster.unsafe(fault);
                        });
    }

    private boolean credit(EntityHandle<Purse> purse, Credit credit) {
        Purse old = purse.get();
        purse.set(
                new Purse(
                                old.balance() + credit.amount(),
                                old.sent(),
                                with(old.received(), credit.from(), credit.number()),
                                old.tasks(),
                                old.faults())
                        .unless(
                                credit.number()
                                        == old.received().getOrDefault(credit.from(), 0L) + 1,
                                credit));
        if (credit.fate() == Fate.FORWARDED) {
            Fate next = program().random.chance(0.5) ? Fate.FORWARDED : Fate.ARRIVES;
            var _ = pay(purse, new Pay(program().random.pick(keys), credit.amount(), next), false);
        }
        misbehave("messages");
        if (credit.fate() == Fate.REFUSED) {
            throw new Refusal("refused");
        }
        program().count("messages");
        return true;
    }

    private static boolean withdraw(EntityHandle<Purse> purse, Withdraw withdraw) {
        Purse old = purse.get();
        long number = old.tasks() + 1;
        purse.set(
                new Purse(
                        old.balance() - withdraw.amount(),
                        old.sent(),
                        old.received(),
                        number,
                        old.faults()));
        purse.put(
                OPEN,
                number,
                purse.start(new Payout(number, withdraw.amount(), withdraw.isRefused())));
        return true;
    }

    /// @param id null after a refusal
    private boolean end(EntityHandle<Purse> purse, Payout payout, @Nullable String id) {
        boolean isOpen =
                purse.get(OPEN, payout.number())
                        .filter(own -> id == null || own.equals(id))
                        .isPresent();
        purse.remove(OPEN, payout.number());
        purse.set(purse.get().plus(payout.amount()).unless(isOpen, payout));
        misbehave("results");
        return true;
    }

    private static boolean visit(EntityHandle<Boolean> guest, Visit visit) {
        var _ = guest.start(new Farewell());
        guest.send(PURSE, visit.purse(), new Credit("guest", 0, 1, Fate.REFUSED));
        guest.delete();
        return true;
    }

    /// A restore has undone some tasks, whose numbers are used again.
    public void forgetTasks() {
        taskIds.clear();
    }

    /// Counts attempts at their end, since one that times out frees its place while it still runs.
    private static final class Overlaps {
        private final List<Integer> runningAtStarts = new ArrayList<>();

        int begin() {
            runningAtStarts.add(0);
            return runningAtStarts.size() - 1;
        }

        /// @return the most attempts that are known to have run together with this one, and itself
        int end(int began) {
            List<Integer> since = runningAtStarts.subList(began, runningAtStarts.size());
            IntStream.range(0, since.size()).forEach(at -> since.set(at, since.get(at) + 1));
            return Collections.max(since);
        }
    }

    public Tasks tasks(Scheduler scheduler) {
        Overlaps overlaps = new Overlaps();
        return Tasks.of()
                .on(Farewell.class, (_, farewell) -> farewell)
                .on(
                        Payout.class,
                        PAYOUTS_MAX,
                        Duration.ofSeconds(1),
                        (task, payout) -> {
                            String first =
                                    taskIds.putIfAbsent(
                                            task.key() + " " + payout.number(), task.id());
                            if (isPaused || (first != null && !first.equals(task.id()))) {
                                String fault =
                                        isPaused
                                                ? " runs after a restore, or in a closed cluster"
                                                : " has two ids, or was never committed";
                                fail(payout + " of " + task.key() + fault);
                            }
                            program().count(first == null ? "tasks" : "repeated tasks");
                            boolean isSlow = misbehaves && program().random.chance(0.03);
                            int began = overlaps.begin();
                            scheduler.sleep(
                                    program()
                                            .random
                                            .nextLong(isSlow ? 2_000_000_000L : 20_000_000L));

                            if (Thread.currentThread().isInterrupted()) {
                                return null; // as handlers do that catch the interrupt
                            }
                            if (overlaps.end(began) > PAYOUTS_MAX) {
                                fail(
                                        "more payouts have run on one node than their concurrency"
                                                + " allows");
                            }
                            misbehave("tasks");
                            if (payout.isRefused()) {
                                throw new Refusal("declined");
                            }
                            return new Paid(task.id(), payout);
                        });
    }
}
