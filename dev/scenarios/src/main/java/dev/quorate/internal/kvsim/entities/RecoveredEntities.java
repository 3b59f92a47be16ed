package dev.quorate.internal.kvsim.entities;

import dev.quorate.api.StateMachine;
import dev.quorate.api.UnknownCommand;
import dev.quorate.internal.kv.state.KvStateMachine;
import dev.quorate.internal.kvsim.cluster.ClusterRest;
import dev.quorate.internal.kvsim.cluster.Disaster;
import dev.quorate.internal.kvsim.cluster.SimEngine;
import dev.quorate.internal.kvsim.cluster.StoreMachine;
import dev.quorate.internal.kvsim.cluster.StoredRows;
import dev.quorate.internal.kvsim.services.RecoveredService;
import dev.quorate.internal.recovery.Survivors;
import dev.quorate.recovery.LogExtension;
import dev.quorate.recovery.RecoveryDecision;
import dev.quorate.recovery.RecoveryRefused;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.List;

/// Passes the report of a recovery to the histories of entities, and checks that a recovery without
/// their classes makes the same repairs or refuses (rule K8).
public record RecoveredEntities(SimEntities program, EntityClients clients)
        implements Disaster.Judge {
    @Override
    public RecoveryDecision decide(Survivors survivors) {
        program.lostNodes = program.cluster.config().nodes() - survivors.nodes().size();
        clients.isReplaying = true;
        RecoveryDecision decision = Disaster.decide(survivors);
        clients.isReplaying = false;
        List<UnknownCommand> unknown = new ArrayList<>();
        try {
            RecoveryDecision blind =
                    Disaster.decide(
                            new RecoveredService.WithoutClasses(
                                    survivors, group -> store(group, unknown)));
            // if every group has kept its majority, nothing is written, and no replay is needed
            if (!unknown.isEmpty() && (blind.isNeeded() || decision.isNeeded())) {
                throw program.cluster.unsafe(
                        "the recovery continues without a replay", unknown.getFirst());
            }
            if (!repairs(blind).equals(repairs(decision))) {
                throw program.cluster.unsafe(
                        "without the classes of the entities the recovery writes %s instead of %s"
                                .formatted(repairs(blind), repairs(decision)));
            }
            program.count("decisions without classes");
            if (program.random.nextBoolean()) {
                decision = blind;
            }
        } catch (RecoveryRefused refused) {
            if (!String.valueOf(refused.getMessage()).contains("--machines")) {
                throw refused;
            }
            program.count("refusals without classes");
        }
        clients.recovered(decision);
        return decision;
    }

    /// The extensions that do more than begin a term.
    private static List<LogExtension> repairs(RecoveryDecision decision) {
        return decision.extensions().stream().filter(one -> one.entries().size() > 1).toList();
    }

    /// What `quorate recover` opens rows with, unless it is given machines.
    ///
    /// @param unknown receives the commands that it cannot apply
    private StateMachine store(GroupId group, List<UnknownCommand> unknown) {
        return new StoreMachine(
                group,
                program.sizes,
                StoreMachine.Observer.NONE,
                new SimEngine(),
                KvStateMachine::new) {
            @Override
            public List<Bytes> apply(List<StateMachine.Command> commands) {
                try {
                    return super.apply(commands);
                } catch (UnknownCommand foreign) {
                    unknown.add(foreign);
                    throw foreign;
                }
            }
        };
    }

    /// The replicas are equal. Their content is checked later, through the replies of clients.
    @Override
    public void verify(VShardId vshard, long certainMicros, StateMachine replica) {
        long hash = StoredRows.of(replica).hash();
        if (new ClusterRest(program)
                .owners(vshard).stream().anyMatch(one -> one.stateHash() != hash)) {
            throw program.cluster.unsafe(
                    "after the recovery the replicas of " + vshard + " differ");
        }
    }
}
