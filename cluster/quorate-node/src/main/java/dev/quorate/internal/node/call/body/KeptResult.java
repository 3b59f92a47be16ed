package dev.quorate.internal.node.call.body;

import dev.quorate.api.Outcome;
import dev.quorate.internal.entity.wire.EntityRequest;
import dev.quorate.internal.node.call.BodyScope;
import dev.quorate.internal.node.call.ClientNode;
import dev.quorate.internal.node.call.EntityHost;
import dev.quorate.internal.node.transaction.TransactionJob;
import dev.quorate.internal.session.SessionKey;
import dev.quorate.internal.transaction.SlotBytes;
import dev.quorate.types.KeySlot;
import dev.quorate.types.RequestId;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Where a transaction keeps its result, so that a repetition gets it instead of running again.
public sealed interface KeptResult {
    /// The slot that has the result.
    int slot();

    /// The first read that fetches it.
    SlotBytes query();

    /// In the memory of a group, until the key's time.
    record InMemory(SessionKey key, int slot) implements KeptResult {
        @Override
        public SlotBytes query() {
            return TransactionJob.keptResultQuery(key, slot);
        }
    }

    /// In a row beside the entities. It is in backups, and no acknowledgement frees it.
    record InRow(EntityHost host, String scope, EntityRequest.Once once, int slot)
            implements KeptResult {
        @Override
        public SlotBytes query() {
            return host.fetchingResult(scope, once.key());
        }
    }

    /// Refuses a time that a caller has chosen, if a result in memory does not last that long.
    static void requireKeptInMemory(@Nullable Duration kept) {
        if (kept != null && kept.toNanos() / 1_000 > RequestId.VALID_MICROS) {
            throw BodyScope.rejection(
                    Outcome.Code.INVALID,
                    "only entities keep the result of an idempotency key for more than half an"
                            + " hour");
        }
    }

    /// The place for an idempotency key. It does not depend on the keys of the transaction, so that
    /// another request finds it too.
    ///
    /// @param scope the same key in another scope is another one
    /// @param kept null for the default time
    static KeptResult of(ClientNode node, String scope, String key, @Nullable Duration kept) {
        EntityRequest.Once once =
                EntityRequest.Once.of(key, kept == null ? EntityRequest.Once.KEPT : kept);
        int slot = KeySlot.of(key.getBytes(StandardCharsets.UTF_8));
        EntityHost host = node.entities();
        if (host == null) {
            requireKeptInMemory(kept);
        }
        return host != null
                ? new InRow(host, scope, once, slot)
                : new InMemory(
                        SessionKey.ofIdempotencyKey(
                                KeySlot.vshardOfSlot(slot),
                                List.of(scope),
                                key,
                                node.scheduler().wallMicros()),
                        slot);
    }
}
