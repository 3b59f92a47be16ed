package dev.quorate.bench.bank;

import dev.quorate.bench.bank.BankLoad.Call;
import dev.quorate.bench.load.CallingThreads;
import dev.quorate.bench.load.LoadResult;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAdder;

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
    private final LongAdder mixedUpdates = new LongAdder();

    /// Notes an update or a TPC-B transaction of an account.
    public void deposited(int account) {
        lowerDeposits.add(account < BankLoad.ACCOUNTS / 2 ? 1 : 0);
    }

    /// Runs a load. The first failure ends it, because the balances would not be known any more.
    public LoadResult measure(BankLoad load, Duration turn, Caller caller) {
        LoadResult result =
                CallingThreads.run(load, turn, thread -> caller.call(next(load.call), thread));
        if (load.call == Call.TRANSFERS) {
            calls.merge(Call.TRANSFER, result.calls() * BankLoad.IN_FLIGHT, Long::sum);
            return result.times(BankLoad.IN_FLIGHT);
        }
        calls.merge(load.call, result.calls(), Long::sum);
        return result;
    }

    private Call next(Call repeated) {
        if (repeated != Call.MIXED) {
            return repeated;
        }
        boolean isUpdate = ThreadLocalRandom.current().nextInt(10) == 0;
        mixedUpdates.add(isUpdate ? 1 : 0);
        return isUpdate ? Call.UPDATE : Call.READ;
    }

    /// See [BankSystem#check].
    public String differenceFrom(Sums found) {
        long lower = lowerDeposits.sum() - count(Call.TRANSFER);
        long bookings = count(Call.TPC_B);
        Sums expected =
                new Sums(
                        lower,
                        count(Call.UPDATE) + mixedUpdates.sum() + bookings - lower,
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
