package dev.quorate.internal.node.call;

import dev.quorate.api.Outcome;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.node.ServedCluster;
import dev.quorate.internal.node.memory.BudgetGate;
import dev.quorate.internal.service.DataVersion;
import dev.quorate.internal.service.ExactCodec;
import dev.quorate.internal.service.ServiceRequest;
import dev.quorate.internal.session.SessionKey;
import dev.quorate.internal.types.ClusterFeature;
import dev.quorate.internal.types.Hash64;
import dev.quorate.internal.types.Unicode;
import dev.quorate.service.Codec;
import dev.quorate.service.Service;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.KeySlot;
import dev.quorate.types.VShardId;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Sends the commands and queries of one service, once all nodes have the version that they need.
/// Thread-safe.
///
/// @param budget null on a node that keeps none
public record ServiceRequests<C, Q extends @Nullable Object, A extends @Nullable Object>(
        Service<C, Q, A> service,
        ServedCluster cluster,
        ClientNode.Versions versions,
        @Nullable BudgetGate budget) {
    /// The vShard of a key.
    public static VShardId vshardOf(String key) {
        return KeySlot.vshardOf(Unicode.require(key, "a key").getBytes(StandardCharsets.UTF_8));
    }

    /// The identity of all writes to a key with an idempotency key, from nodes and from clients.
    public SessionKey keyOf(String key, C command, String idempotencyKey, long nowMicros) {
        return bound(
                SessionKey.ofIdempotencyKey(
                        vshardOf(key), List.of(service.name(), key), idempotencyKey, nowMicros),
                key,
                command);
    }

    /// The identity for this command only, once the cluster's version has that.
    public SessionKey bound(SessionKey shared, String key, C command) {
        if (!ClusterFeature.BOUND_IDEMPOTENCY_KEYS.isIn(cluster.version())) {
            return shared;
        }
        Bytes request =
                new BytesWriter()
                        .text(service.name())
                        .text(key)
                        .bytes(ExactCodec.of(service.commands()).encodeRequest(command))
                        .finish();
        return shared.boundTo(Hash64.of(request));
    }

    /// Sends a command.
    ///
    /// @param send gets the entry, and the time that is left
    /// @param unsent the outcome if the command is not sent
    public CompletableFuture<Outcome> submit(
            String key,
            C command,
            Duration limit,
            BiFunction<Bytes, Duration, CompletableFuture<Outcome>> send,
            Function<Outcome.Rejected, Outcome> unsent) {
        int version = service.commands().versionOf(command);
        Bytes entry = encode(key, command, version);
        return versions.whenActive(
                new RolloutGate.Need(service.name(), version, /* isWrite= */ true),
                limit,
                time ->
                        budget == null
                                ? send.apply(entry, time)
                                : budget.submit(
                                        service.name(),
                                        vshardOf(key),
                                        entry,
                                        time,
                                        left -> send.apply(entry, left),
                                        unsent),
                unsent);
    }

    /// Encodes a command, and checks that it is decoded unchanged. One that cannot be decoded would
    /// stop all replicas.
    public static <C> Bytes verified(Codec<C> codec, C command) {
        Bytes payload = ExactCodec.of(codec).encodeRequest(command);
        C read;
        try {
            read = codec.decode(payload);
        } catch (IllegalArgumentException malformed) {
            throw new IllegalArgumentException(
                    "the command cannot be decoded again: " + malformed.getMessage(), malformed);
        }
        String difference =
                ExactCodec.of(codec).difference(command, read, /* allowsUntyped= */ true);
        if (!difference.isEmpty()) {
            throw new IllegalArgumentException(
                    "the command cannot be written as JSON: " + difference);
        }
        return payload;
    }

    private Bytes encode(String key, C command, int version) {
        int field = DataVersion.of(version);
        Codec<C> codec = DataVersion.codec(service.commands(), field);
        Bytes payload = verified(codec, command);
        return new ServiceRequest(service.name(), Unicode.require(key, "a key"), payload)
                .encode(field);
    }

    /// Sends a query.
    public CompletableFuture<PositionedRead> ask(
            String key, Q query, ReadLevel level, Duration limit) {
        int version = service.queries().versionOf(query);
        Bytes payload =
                new ServiceRequest(
                                service.name(),
                                key,
                                ExactCodec.of(service.queries()).encodeRequest(query))
                        .encode(version == 1 ? ServiceRequest.UNVERSIONED : version);
        return PositionedRead.of(
                cluster,
                versions,
                new RolloutGate.Need(service.name(), version, /* isWrite= */ false),
                vshardOf(key),
                payload,
                level,
                limit);
    }
}
