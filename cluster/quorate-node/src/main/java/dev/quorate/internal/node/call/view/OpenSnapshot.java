package dev.quorate.internal.node.call.view;

import dev.quorate.entity.Entity;
import dev.quorate.internal.entity.wire.EntityResult;
import dev.quorate.internal.node.call.BodyScope;
import dev.quorate.internal.node.call.ClientNode;
import dev.quorate.internal.node.call.EntityCall;
import dev.quorate.internal.node.query.QueryOptions;
import dev.quorate.internal.node.transaction.RunDiscarded;
import dev.quorate.internal.service.ExactCodec;
import dev.quorate.internal.service.ServiceRequest;
import dev.quorate.internal.service.SnapshotQuery;
import dev.quorate.internal.types.Unicode;
import dev.quorate.message.Read;
import dev.quorate.node.ClusterSnapshot;
import dev.quorate.service.Service;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.GroupId;
import dev.quorate.types.SlotSet;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The [ClusterSnapshot] of one run of one body.
public final class OpenSnapshot implements ClusterSnapshot {
    private final BiFunction<SlotSet, Bytes, List<Bytes>> groups;
    private final LongSupplier moment;
    private final List<GroupId> owners;
    private final BodyScope scope;
    private final ClientNode node;

    /// @param groups sends a query to the groups that have any of some slots
    /// @param moment gives the id of the views; 0 while the locks are held instead
    OpenSnapshot(
            ClientNode node,
            BiFunction<SlotSet, Bytes, List<Bytes>> groups,
            LongSupplier moment,
            List<GroupId> owners) {
        this.node = node;
        this.moment = moment;
        this.owners = owners;
        this.groups = groups;
        scope = new BodyScope(node.versions());
    }

    /// How queries read the moment of a snapshot.
    public static QueryOptions.AtSnapshot momentOf(ClusterSnapshot snapshot) {
        if (!(snapshot instanceof OpenSnapshot open)) {
            throw new IllegalArgumentException("not the parameter of a snapshot's body");
        }
        open.scope.requireInside();
        try {
            return new QueryOptions.AtSnapshot(
                    open.moment.getAsLong(), open.owners, open.scope::requireInside);
        } catch (RunDiscarded lost) {
            throw open.scope.abort(lost);
        }
    }

    <R extends @Nullable Object> R run(Function<ClusterSnapshot, R> body) {
        return scope.run(() -> body.apply(this));
    }

    @Override
    public <C, Q extends @Nullable Object, A extends @Nullable Object> A read(
            Service<C, Q, A> service, String key, Q query) {
        return service.answers()
                .decode(
                        BodyScope.valueOf(
                                askService(SnapshotQuery.Scope.KEY, service, key, query)
                                        .getFirst()));
    }

    @Override
    public <C, Q extends @Nullable Object, A extends @Nullable Object> List<A> readEach(
            Service<C, Q, A> service, Q query) {
        return ofGroups(service, askService(SnapshotQuery.Scope.GROUP, service, "", query));
    }

    /// Decodes the replies of all groups to a [SnapshotQuery.Scope#GROUP].
    public static <A extends @Nullable Object> List<A> ofGroups(
            Service<?, ?, A> service, List<Bytes> replies) {
        List<A> answers = new ArrayList<>();
        replies.forEach(reply -> answers.add(service.answers().decode(BodyScope.valueOf(reply))));
        return answers;
    }

    @Override
    public <C, Q extends @Nullable Object, A extends @Nullable Object>
            SortedMap<String, A> readEachKey(Service<C, Q, A> service, Q query) {
        return ofKeys(service, askService(SnapshotQuery.Scope.EACH_KEY, service, "", query));
    }

    /// Decodes the replies of all groups to a [SnapshotQuery.Scope#EACH_KEY].
    public static <A extends @Nullable Object> SortedMap<String, A> ofKeys(
            Service<?, ?, A> service, List<Bytes> replies) {
        SortedMap<String, A> answers = new TreeMap<>();
        for (Bytes reply : replies) {
            BytesReader in = new BytesReader(BodyScope.valueOf(reply));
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
        scope.requireActive(service, version, /* isWrite= */ false);
        Bytes request =
                new ServiceRequest(
                                service.name(),
                                key,
                                ExactCodec.of(service.queries()).encodeRequest(query))
                        .encode(version);
        SlotSet slots =
                what == SnapshotQuery.Scope.KEY
                        ? SlotSet.ofKey(
                                Unicode.require(key, "a key").getBytes(StandardCharsets.UTF_8))
                        : SlotSet.ALL;
        return ask(slots, new SnapshotQuery(what, request).encode());
    }

    @Override
    public <R extends @Nullable Object> R ask(Entity<?> type, String key, Read<R> message) {
        scope.requireInside();
        EntityCall<R> call = EntityCall.of(node.machines(), type, key, message, null);
        scope.requireActive(type.name(), call.request().version(), /* isWrite= */ false);
        return call.reply(
                EntityResult.decode(
                        ask(SlotSet.of(call.request().slot()), call.request().encode())
                                .getFirst()));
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
