package dev.quorate.internal.kvsim.entities;

import dev.quorate.api.UnknownCommand;
import dev.quorate.entity.Entity;
import dev.quorate.internal.entity.EntityType;
import dev.quorate.internal.entity.wire.EntityRequest;
import dev.quorate.kvsim.EntitySimulation;
import dev.quorate.message.Message;
import dev.quorate.message.Read;
import dev.quorate.node.ClusterSnapshot;
import dev.quorate.node.Transaction;
import dev.quorate.query.Formats;
import dev.quorate.types.RequestId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A caller of a simulation, whose operations take effect exactly once.
///
/// @param home the node whose program it runs
record SimEntityClient(SimEntities program, SimEntities.Running home)
        implements EntitySimulation.Client {
    /// Ends an operation that would wait for the end of the rollout.
    static final class NotActive extends Error {
        private static final long serialVersionUID = 1L;
    }

    @Override
    public RandomGenerator random() {
        return program.random;
    }

    @Override
    public boolean isUpgraded() {
        return home.isUpgraded();
    }

    private RequestId newId() {
        return RequestId.create(
                program.cluster.simulation().trueTimeMicros() / 1_000, program.random);
    }

    @Override
    public <R extends @Nullable Object> R ask(Entity<?> type, String key, Message<R> message) {
        EntityRequest.Call call = EntityRequest.Call.of(type.type(), key, message, null);
        if (program.hasOldNodes()) {
            if (!home.gate().isActive(type.name(), call.version(), /* isWrite= */ false)) {
                throw new NotActive();
            }
            requireReadable(call);
        }
        program.use(key);
        RequestId id = newId();
        Supplier<R> send =
                () ->
                        program.call(
                                isUpgraded(),
                                node -> node.entities().ref(type, key).once(id).ask(message));
        return message instanceof Read<?> ? send.get() : program.repeatingFailure(send);
    }

    private void requireReadable(EntityRequest.Call call) {
        EntityType old = program.oldType(call.type());
        EntityType.Handler handler = old == null ? null : old.handlers().get(call.message());
        String start =
                "the old program cannot read the message %s %s of entity %s; mark additions with @Since"
                        .formatted(call.message(), call.payload().toUtf8(), call.type());
        if (handler == null) {
            throw new AssertionError(start);
        }
        try {
            var _ = Objects.requireNonNull(old).read(handler, call.payload());
        } catch (UnknownCommand unreadable) {
            throw new AssertionError(start + ": " + unreadable.getMessage(), unreadable);
        }
    }

    @Override
    public <R extends @Nullable Object> R transact(
            List<String> keys, Function<Transaction, R> body) {
        keys.forEach(program::use);
        RequestId id = newId();
        // the committed run is known by its number, so its result needs no codec
        List<R> results = new ArrayList<>();
        long run =
                program.call(
                        isUpgraded(),
                        node ->
                                node.transactions()
                                        .transactOnce(
                                                id,
                                                keys,
                                                Formats.LONG,
                                                tx -> {
                                                    results.add(body.apply(tx));
                                                    return results.size() - 1L;
                                                }));
        return results.get((int) run);
    }

    @Override
    public <R extends @Nullable Object> R snapshot(Function<ClusterSnapshot, R> body) {
        return program.call(isUpgraded(), node -> node.transactions().snapshot(body));
    }

    @Override
    public <R> SortedMap<String, R> askEach(Entity<?> type, Read<R> message) {
        return program.call(
                isUpgraded(),
                node ->
                        node.transactions()
                                .snapshot(moment -> {
                                    SortedMap<String, R> replies = new TreeMap<>();
                                    try (Stream<Map.Entry<String, R>> all =
                                            node.entities().all(type).at(moment).askEach(message)) {
                                        all.forEach(one -> {
                                            if (replies.put(one.getKey(), one.getValue()) != null) {
                                                throw new AssertionError(
                                                        one.getKey() + " is listed twice");
                                            }
                                        });
                                    }
                                    return replies;
                                }));
    }
}
