package dev.quorate.node.call;

import dev.quorate.node.ClusterSnapshot;
import dev.quorate.node.transaction.RunDiscarded;
import dev.quorate.service.Service;
import dev.quorate.service.ServiceRequest;
import dev.quorate.service.SnapshotQuery;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.SlotSet;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The [ClusterSnapshot] of one run of one body.
final class OpenSnapshot implements ClusterSnapshot {
    private final BiFunction<SlotSet, Bytes, List<Bytes>> groups;
    private final BodyScope scope;

    /// @param groups sends a query to the groups that have any of some slots
    OpenSnapshot(ClientNode node, BiFunction<SlotSet, Bytes, List<Bytes>> groups) {
        this.groups = groups;
        scope = new BodyScope(node.versions());
    }

    <R extends @Nullable Object> R run(Function<ClusterSnapshot, R> body) {
        return scope.run(() -> body.apply(this));
    }

    @Override
    public <C, Q extends @Nullable Object, A extends @Nullable Object> A read(
            Service<C, Q, A> service, String key, Q query) {
        return service.answers()
                .decode(askService(SnapshotQuery.Scope.KEY, service, key, query).getFirst());
    }

    @Override
    public <C, Q extends @Nullable Object, A extends @Nullable Object> List<A> readEach(
            Service<C, Q, A> service, Q query) {
        List<A> answers = new ArrayList<>();
        for (Bytes reply : askService(SnapshotQuery.Scope.GROUP, service, "", query)) {
            answers.add(service.answers().decode(reply));
        }
        return answers;
    }

    @Override
    public <C, Q extends @Nullable Object, A extends @Nullable Object>
            SortedMap<String, A> readEachKey(Service<C, Q, A> service, Q query) {
        SortedMap<String, A> answers = new TreeMap<>();
        for (Bytes reply : askService(SnapshotQuery.Scope.EACH_KEY, service, "", query)) {
            BytesReader in = new BytesReader(reply);
            while (in.hasMore()) {
                answers.put(in.text(), service.answers().decode(in.bytes()));
            }
        }
        return answers;
    }

    @Override
    public byte[] query(byte[] key, byte[] query) {
        return ask(SlotSet.ofKey(key), Bytes.copyOf(query)).getFirst().toByteArray();
    }

    @Override
    public List<byte[]> queryEach(byte[] query) {
        return ask(SlotSet.ALL, Bytes.copyOf(query)).stream().map(Bytes::toByteArray).toList();
    }

    private <C, Q extends @Nullable Object, A extends @Nullable Object> List<Bytes> askService(
            SnapshotQuery.Scope what, Service<C, Q, A> service, String key, Q query) {
        scope.requireInside();
        int version = service.queries().versionOf(query);
        scope.requireActive(service, version);
        Bytes request =
                new ServiceRequest(service.name(), key, service.queries().encode(query))
                        .encode(version);
        SlotSet slots =
                what == SnapshotQuery.Scope.KEY
                        ? SlotSet.ofKey(key.getBytes(StandardCharsets.UTF_8))
                        : SlotSet.ALL;
        return ask(slots, new SnapshotQuery(what, request).encode()).stream()
                .map(BodyScope::valueOf)
                .toList();
    }

    private List<Bytes> ask(SlotSet slots, Bytes query) {
        scope.requireInside();
        try {
            return groups.apply(slots, query);
        } catch (RunDiscarded lost) {
            throw scope.abort(lost);
        }
    }
}
