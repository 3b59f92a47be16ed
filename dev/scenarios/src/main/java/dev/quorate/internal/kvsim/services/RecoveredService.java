package dev.quorate.internal.kvsim.services;

import dev.quorate.api.StateMachine;
import dev.quorate.internal.core.MetadataSnapshot;
import dev.quorate.internal.core.StoredReplica;
import dev.quorate.internal.kvsim.cluster.Disaster;
import dev.quorate.internal.raft.Entry;
import dev.quorate.internal.recovery.Survivors;
import dev.quorate.internal.service.OpaqueServices;
import dev.quorate.recovery.RecoveryDecision;
import dev.quorate.recovery.RecoveryRefused;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Checks the recovery of a service, and that a recovery without its classes decides the same or
/// refuses.
public record RecoveredService(SimService service) implements Disaster.Judge {
    @Override
    public RecoveryDecision decide(Survivors survivors) {
        RecoveryDecision decision = Disaster.decide(survivors);
        try {
            if (!Disaster.decide(new WithoutClasses(survivors, _ -> new OpaqueServices()))
                    .equals(decision)) {
                throw service.cluster.unsafe(
                        "the recovery decides differently without the classes of the service");
            }
            service.count("decisions without classes");
        } catch (RecoveryRefused refused) {
            if (!String.valueOf(refused.getMessage()).contains("must be copied")) {
                throw refused;
            }
        }
        return decision;
    }

    @Override
    public void verify(VShardId vshard, long certainMicros, StateMachine replica) {
        List<Long> found = NumberLists.read(replica, vshard);
        service.requireWrites(
                "a replica that was recovered up to log time " + certainMicros,
                vshard,
                found,
                write -> write.stampMicros() <= certainMicros);
        service.acknowledged.removeIf(
                write -> vshard.equals(write.vshard()) && !found.contains(write.number()));
    }

    /// The survivors as a program without the application's classes sees them.
    public record WithoutClasses(Survivors real, Function<GroupId, StateMachine> machines)
            implements Survivors {
        @Override
        public StateMachine scratch(NodeId node, GroupId group) {
            ByteArrayOutputStream state = new ByteArrayOutputStream();
            real.scratch(node, group).checkpoint().writeTo(state::write);
            StateMachine opaque = blank(group);
            opaque.restore(
                    appliedIndex(node, group), new ByteArrayInputStream(state.toByteArray())::read);
            return opaque;
        }

        @Override
        public StateMachine blank(GroupId group) {
            return machines.apply(group);
        }

        @Override
        public long appliedIndex(NodeId node, GroupId group) {
            return real.appliedIndex(node, group);
        }

        @Override
        public long nowMicros() {
            return real.nowMicros();
        }

        @Override
        public List<NodeId> nodes() {
            return real.nodes();
        }

        @Override
        public List<StoredReplica> stored(NodeId node) {
            return real.stored(node);
        }

        @Override
        public @Nullable MetadataSnapshot savedMetadata(NodeId node) {
            return real.savedMetadata(node);
        }

        @Override
        public List<Entry> read(NodeId node, GroupId group, long fromIndex) {
            return real.read(node, group, fromIndex);
        }
    }
}
