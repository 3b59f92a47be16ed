package dev.quorate.internal.kv.client;

import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.command.KvWrite.Watched;
import dev.quorate.internal.kv.route.ShardRoute;
import dev.quorate.internal.kv.state.StepKeys;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/// The keys that a client watches, each as it was first seen. Thread-safe.
final class WatchedVersions {
    /// Slots that are asked at the same time.
    private static final int PARALLEL_MAX = 256;

    private final List<Watched> seen = new ArrayList<>();
    private final Set<Bytes> keys = new HashSet<>();

    /// Number of `WATCH` commands that have failed, or have no reply yet.
    private int incomplete;

    /// Counts a `WATCH` as failed until [#add] succeeds.
    synchronized void expect() {
        incomplete++;
    }

    /// Whether every `WATCH` has succeeded.
    synchronized boolean isComplete() {
        return incomplete == 0;
    }

    synchronized List<Watched> all() {
        return List.copyOf(seen);
    }

    synchronized boolean includes(List<Bytes> wanted) {
        return keys.containsAll(wanted);
    }

    /// Watches further keys. After an error, a retry asks only for those that are missing.
    CompletableFuture<Reply> add(List<Bytes> wanted, ShardRoute route) {
        return ask(missing(wanted).entrySet().iterator(), route).thenApply(this::ended);
    }

    private synchronized Reply ended(Reply reply) {
        if (!(reply instanceof Reply.AnyError)) {
            incomplete--;
        }
        return reply;
    }

    private synchronized Map<Integer, List<Bytes>> missing(List<Bytes> wanted) {
        return wanted.stream()
                .distinct()
                .filter(key -> !keys.contains(key))
                .collect(
                        Collectors.groupingBy(StepKeys::slotOf, TreeMap::new, Collectors.toList()));
    }

    private CompletableFuture<Reply> ask(
            Iterator<Map.Entry<Integer, List<Bytes>>> slots, ShardRoute route) {
        CompletableFuture<Reply> all = CompletableFuture.completedFuture(Reply.OK);
        for (int i = 0; i < PARALLEL_MAX && slots.hasNext(); i++) {
            Map.Entry<Integer, List<Bytes>> slot = slots.next();
            all =
                    all.thenCombine(
                            versions(slot.getKey(), slot.getValue(), route)
                                    .thenApply(reply -> received(slot.getValue(), reply)),
                            (one, other) -> one instanceof Reply.AnyError ? one : other);
        }
        return all.thenCompose(reply ->
                reply instanceof Reply.AnyError || !slots.hasNext()
                        ? CompletableFuture.completedFuture(reply)
                        : ask(slots, route));
    }

    private static CompletableFuture<Reply> versions(int slot, List<Bytes> own, ShardRoute route) {
        return route.read(slot, new KvQuery.Versions(own), /* allowReplica= */ false)
                .thenCompose(reply ->
                        reply instanceof Reply.Nil
                                ? route.write(slot, new KvWrite.KeepVersions(own))
                                : CompletableFuture.completedFuture(reply));
    }

    private synchronized Reply received(List<Bytes> own, Reply reply) {
        switch (reply) {
            case Reply.Sequence(List<Reply> versions) -> {
                for (int i = 0; i < own.size(); i++) {
                    seen.add(
                            new Watched(
                                    List.of(own.get(i)), ((Reply.Bulk) versions.get(i)).value()));
                }
            }
            default -> {
                // the entry changes no key, so it may be repeated
                return Reply.Unserved.Cause.UNKNOWN.explains(reply)
                        ? new Reply.Unserved(
                                Reply.Unserved.Cause.UNAVAILABLE,
                                "TRYAGAIN the keys are not watched yet")
                        : reply;
            }
        }
        keys.addAll(own);
        return Reply.OK;
    }
}
