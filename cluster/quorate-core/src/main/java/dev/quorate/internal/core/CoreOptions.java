package dev.quorate.internal.core;

import dev.quorate.internal.transaction.TransactionLimits;
import dev.quorate.types.Bytes;
import java.time.Duration;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/// What a node's settings and state machines decide about its [NodeCore].
///
/// @param mayGrow tests for commands that may add data
///   ([dev.quorate.api.StateMachineFactory#reserveUser])
/// @param commandVersions gives the cluster version from which on a command may be in a log
/// @param checkedWrites null if leaders do not mark writes
/// @param checkInterval at which the states of replicas are compared without a request; zero for
///   never
/// @param checksAfterStart whether they are also compared soon, because this node may run another
///   program than the others
/// @param resultBytes the memory for results that are kept for retries
/// @param batches when requests wait for each other
public record CoreOptions(
        Predicate<Bytes> mayGrow,
        ToIntFunction<Bytes> commandVersions,
        @Nullable CheckedWrites checkedWrites,
        Duration checkInterval,
        boolean checksAfterStart,
        long resultBytes,
        BatchLimits batches,
        TransactionLimits transactions) {
    /// Admits every command, and compares nothing.
    public static final CoreOptions DEFAULT =
            new CoreOptions(
                    _ -> false,
                    _ -> 1,
                    null,
                    Duration.ZERO,
                    false,
                    Long.MAX_VALUE,
                    BatchLimits.DEFAULT,
                    TransactionLimits.DEFAULT);

    /// A copy with another test for commands that may add data.
    public CoreOptions withGrowingCommands(Predicate<Bytes> test) {
        return new CoreOptions(
                test,
                commandVersions,
                checkedWrites,
                checkInterval,
                checksAfterStart,
                resultBytes,
                batches,
                transactions);
    }

    /// A copy with the rules of a build.
    public CoreOptions withCommands(ToIntFunction<Bytes> versions, @Nullable CheckedWrites writes) {
        return new CoreOptions(
                mayGrow,
                versions,
                writes,
                checkInterval,
                checksAfterStart,
                resultBytes,
                batches,
                transactions);
    }

    /// A copy with other limits of transactions.
    public CoreOptions withTransactions(TransactionLimits limits) {
        return new CoreOptions(
                mayGrow,
                commandVersions,
                checkedWrites,
                checkInterval,
                checksAfterStart,
                resultBytes,
                batches,
                limits);
    }
}
