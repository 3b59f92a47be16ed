package dev.quorate.internal.node.query;

import dev.quorate.api.ReadLevel;
import dev.quorate.internal.gather.QueryRequest;
import dev.quorate.internal.node.call.CallObserver;
import dev.quorate.internal.node.call.MinDeadline;
import dev.quorate.query.Receipt;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardSet;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The options of [dev.quorate.node.Queries]. Immutable once a changed copy is returned.
public final class QueryOptions {
    /// Whether all vShards of a job are read at one moment.
    public enum Consistency {
        EACH_VSHARD,
        ONE_MOMENT_IF_POSSIBLE,
        ONE_MOMENT
    }

    /// The snapshot of the caller.
    ///
    /// @param views identifies its views; 0 if its locks are still held instead
    /// @param owners the group of each vShard in its views
    /// @param requireOpen throws once its body has returned
    public record AtSnapshot(long views, List<GroupId> owners, Runnable requireOpen) {}

    public @Nullable Duration deadline;
    public MinDeadline minDeadline = MinDeadline.NONE;

    public CallObserver observer = CallObserver.NONE;
    public VShardSet vshards = VShardSet.ALL;
    public ReadLevel level = ReadLevel.LINEARIZABLE;
    public List<Receipt> notBefore = List.of();
    public Consistency consistency = Consistency.EACH_VSHARD;
    public List<String> tables = List.of();
    public Bytes condition = Bytes.EMPTY;
    public QueryRequest.@Nullable Named prefetched;
    public QueryRequest.@Nullable Named precondition;
    public @Nullable AtSnapshot snapshot;
    public long memoryBytes = Long.MAX_VALUE;
    public boolean hedges = true;
    public boolean divides = true;
    public boolean dividesViews;
    public String traceContext = "";
    public Consumer<Receipt> receipts = _ -> {};

    /// The defaults.
    public QueryOptions() {}

    /// The log time that the states of some vShards must have reached.
    long notBeforeMicros(VShardSet some) {
        long micros = 0;
        for (Receipt receipt : notBefore) {
            micros = Math.max(micros, receipt.stampMicrosOf(some));
        }
        return micros;
    }

    /// A changed copy.
    public QueryOptions with(Consumer<QueryOptions> change) {
        QueryOptions copy = new QueryOptions();
        copy.deadline = deadline;
        copy.minDeadline = minDeadline;
        copy.observer = observer;
        copy.vshards = vshards;
        copy.level = level;
        copy.notBefore = notBefore;
        copy.consistency = consistency;
        copy.tables = tables;
        copy.prefetched = prefetched;
        copy.precondition = precondition;
        copy.snapshot = snapshot;
        copy.memoryBytes = memoryBytes;
        copy.hedges = hedges;
        copy.divides = divides;
        copy.dividesViews = dividesViews;
        copy.condition = condition;
        copy.traceContext = traceContext;
        copy.receipts = receipts;
        change.accept(copy);
        return copy;
    }
}
