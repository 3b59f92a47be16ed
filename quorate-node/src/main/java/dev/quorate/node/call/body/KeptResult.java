package dev.quorate.node.call.body;

import dev.quorate.api.Outcome;
import dev.quorate.entity.wire.EntityRequest;
import dev.quorate.node.call.BodyScope;
import dev.quorate.node.call.ClientNode;
import dev.quorate.node.call.EntityHost;
import dev.quorate.node.transaction.TransactionJob;
import dev.quorate.session.SessionKey;
import dev.quorate.transaction.SlotBytes;
import dev.quorate.types.ClusterFeature;
import dev.quorate.types.KeySlot;
import java.nio.charset.StandardCharsets;
import java.util.List;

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

    /// In a row beside the entities, for a day. It is in backups, and no acknowledgement frees it.
    record InRow(EntityHost host, String scope, String idempotencyKey, int slot)
            implements KeptResult {
        @Override
        public SlotBytes query() {
            return host.fetchingResult(scope, idempotencyKey);
        }
    }

    /// The place for an idempotency key. It does not depend on the keys of the transaction, which a
    /// later program may choose differently.
    ///
    /// @param scope the same key in another scope is another one
    /// @throws RejectedException before cluster version 6
    static KeptResult of(ClientNode node, String scope, String idempotencyKey) {
        String key = EntityRequest.Once.of(idempotencyKey, EntityRequest.Once.KEPT).key();
        if (!ClusterFeature.CLIENT_PROTOCOL_2.isIn(node.clusterVersion().getAsInt())) {
            throw BodyScope.rejection(
                    Outcome.Code.UNSUPPORTED,
                    "idempotency keys of transactions need cluster version 6: see `quorate"
                            + " upgrade`");
        }
        int slot = KeySlot.of(key.getBytes(StandardCharsets.UTF_8));
        EntityHost host = node.entities();
        return host != null
                ? new InRow(host, scope, key, slot)
                : new InMemory(
                        SessionKey.ofIdempotencyKey(
                                KeySlot.vshardOfSlot(slot),
                                List.of(scope),
                                key,
                                node.scheduler().wallMicros()),
                        slot);
    }
}
