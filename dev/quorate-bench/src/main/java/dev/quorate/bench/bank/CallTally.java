package dev.quorate.bench.bank;

import dev.quorate.bench.bank.BankLoad.Call;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/// Runs closed loops, and counts their calls, from which the balances follow.
public final class CallTally {
    /// One call of a system.
    @FunctionalInterface
    public interface Caller {
        /// Makes a call; threads count from 0.
        void call(Call call, int thread) throws Exception;
    }

    /// Sums of balances, and the rows of the history.
    ///
    /// @param lowerAccounts the lower half, from which transfers take
    /// @param payers the first accounts of the pairs that share a slot
    public record Sums(
            long lowerAccounts,
            long upperAccounts,
            long hot,
            long tellers,
            long branches,
            long history,
            long payers,
            long payees) {}

    private final Map<Call, Long> calls = new EnumMap<>(Call.class);
    private final LongAdder lowerDeposits = new LongAdder();

    /// Notes an update or a TPC-B transaction of an account.
    public void deposited(int account) {
        lowerDeposits.add(account < BankLoad.ACCOUNTS / 2 ? 1 : 0);
    }

    /// Runs a load. The first failure ends it, because the balances would not be known any more.
    public BankSystem.Turn measure(BankLoad load, Duration turn, Caller caller) {
        Histogram micros = new ConcurrentHistogram(3);
        AtomicReference<@Nullable Exception> failure = new AtomicReference<>();
        List<Thread> threads = new ArrayList<>();
        long begunNanos = System.nanoTime();
        for (int i = 0; i < load.threads; i++) {
            int thread = i;
            threads.add(
                    Thread.ofPlatform()
                            .start(() -> {
                                try {
                                    while (System.nanoTime() - begunNanos < turn.toNanos()
                                            && failure.get() == null) {
                                        long startNanos = System.nanoTime();
                                        caller.call(load.call, thread);
                                        micros.recordValue(
                                                (System.nanoTime() - startNanos) / 1_000);
                                    }
                                } catch (Exception thrown) {
                                    failure.compareAndSet(null, thrown);
                                }
                            }));
        }
        try {
            for (Thread thread : threads) {
                thread.join();
            }
        } catch (InterruptedException interrupt) {
            Thread.currentThread().interrupt();
            failure.set(interrupt);
        }
        if (failure.get() != null) {
            throw new IllegalStateException("a call has failed: " + load.label, failure.get());
        }
        calls.merge(load.call, micros.getTotalCount(), Long::sum);
        return new BankSystem.Turn(
                micros.getTotalCount() * 1e9 / (double) (System.nanoTime() - begunNanos),
                micros.getValueAtPercentile(99) / 1e3);
    }

    /// See [BankSystem#check].
    public String differenceFrom(Sums found) {
        long lower = lowerDeposits.sum() - count(Call.TRANSFER);
        long bookings = count(Call.TPC_B);
        Sums expected =
                new Sums(
                        lower,
                        count(Call.UPDATE) + bookings - lower,
                        count(Call.HOT_KEY),
                        bookings,
                        bookings,
                        bookings,
                        -count(Call.TRANSFER_IN_SLOT),
                        count(Call.TRANSFER_IN_SLOT));
        return expected.equals(found) ? "" : "expected " + expected + ", found " + found;
    }

    private long count(Call call) {
        return calls.getOrDefault(call, 0L);
    }
}
