package dev.quorate.internal.node.transaction;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.node.runtime.RequestGateway;
import dev.quorate.internal.read.GroupQuery;
import dev.quorate.internal.transaction.SlotBytes;
import dev.quorate.internal.transaction.SlotQuery;
import dev.quorate.internal.transaction.TransactionAnswer;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.SlotSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// What all runs share: the cache of replies, and the way to the groups.
abstract class CachedAccess implements SlotAccess {
    private static final int QUERY_BYTES_MAX = 1 << 20;

    final RequestGateway gateway;
    private final Map<SlotBytes, Bytes> cache = new HashMap<>();
    private volatile boolean isDiscarded;
    private long latestMicros;

    CachedAccess(RequestGateway gateway) {
        this.gateway = gateway;
    }

    /// Gets at least one of these replies into the cache, or locks their slots.
    abstract void fetch(List<SlotBytes> queries);

    @Override
    public final List<Bytes> read(List<SlotBytes> queries) {
        requireRunning();
        for (List<SlotBytes> missing = missing(queries);
                !missing.isEmpty();
                missing = missing(missing)) {
            fetch(missing);
        }
        return queries.stream().map(query -> Objects.requireNonNull(cache.get(query))).toList();
    }

    @Override
    public final Bytes read(int slot, Bytes query) {
        requireRunning();
        Bytes known = cache.get(new SlotBytes(slot, query));
        return known == null ? SlotAccess.super.read(slot, query) : known;
    }

    final List<SlotBytes> missing(List<SlotBytes> queries) {
        Set<SlotBytes> missing = new LinkedHashSet<>();
        for (SlotBytes query : queries) {
            if (!cache.containsKey(query)) {
                missing.add(query);
            }
        }
        return List.copyOf(missing);
    }

    @Override
    public final Bytes readUncached(int slot, Bytes query) {
        Bytes reply = read(slot, query);
        cache.remove(new SlotBytes(slot, query));
        return reply;
    }

    /// Stores the replies to the first queries, from a state of this log time.
    final void received(List<SlotBytes> queries, List<Bytes> values, long stampMicros) {
        for (int i = 0; i < values.size(); i++) {
            cache.put(queries.get(i), values.get(i));
        }
        latestMicros = Math.max(latestMicros, stampMicros);
    }

    @Override
    public final long nextMicros() {
        return ++latestMicros;
    }

    final long latestMicros() {
        return latestMicros;
    }

    static SlotSet slotsOf(List<SlotBytes> queries) {
        return SlotSet.of(queries.stream().mapToInt(SlotBytes::slot).toArray());
    }

    /// The first queries, as many as one request takes.
    static List<Bytes> firstOf(List<SlotBytes> queries) {
        List<Bytes> first = new ArrayList<>();
        long bytes = 0;
        for (SlotBytes query : queries) {
            bytes += Integer.BYTES + query.content().length();
            if (bytes > QUERY_BYTES_MAX && !first.isEmpty()) {
                break;
            }
            first.add(query.content());
        }
        return first;
    }

    /// Sends a query to each group, and waits for all outcomes.
    final List<Outcome> ask(
            List<GroupId> groups,
            List<? extends SlotQuery> queries,
            ReadLevel level,
            Duration timeout) {
        List<CompletableFuture<Outcome>> sent = new ArrayList<>();
        for (int i = 0; i < groups.size(); i++) {
            sent.add(
                    gateway.ask(
                            groups.get(i),
                            new GroupQuery.Slots(queries.get(i)),
                            level,
                            timeout,
                            Reach.FORWARD));
        }
        return join(
                CompletableFuture.allOf(sent.toArray(CompletableFuture<?>[]::new))
                        .thenApply(_ -> sent.stream().map(CompletableFuture::join).toList()));
    }

    /// Waits for the cluster.
    <T> T join(CompletableFuture<T> future) {
        return gateway.scheduler().join(future);
    }

    /// The answer of a query that has succeeded; else null.
    static @Nullable TransactionAnswer answerOf(Outcome outcome) {
        TransactionAnswer answer =
                outcome instanceof Outcome.Applied applied
                        ? TransactionAnswer.decode(applied.result())
                        : null;
        return answer != null && answer.verdict() == TransactionAnswer.Verdict.DONE ? answer : null;
    }

    /// Ends the run. Any thread.
    void discard() {
        isDiscarded = true;
    }

    final boolean isDiscarded() {
        return isDiscarded;
    }

    final void requireRunning() {
        if (isDiscarded) {
            throw new RunDiscarded();
        }
    }
}
