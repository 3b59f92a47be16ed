package dev.quorate.internal.node.call;

import dev.quorate.api.Outcome;
import dev.quorate.internal.coordination.CallResult;
import dev.quorate.internal.coordination.CoordinationCall;
import dev.quorate.internal.node.ServedCluster;
import dev.quorate.internal.node.memory.BudgetGate;
import dev.quorate.internal.node.runtime.MetadataPort;
import dev.quorate.internal.session.SessionKey;
import dev.quorate.node.Quorate;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The parts of a node from which a listener builds the calls of clients.
///
/// @param budget null on a node that keeps none
/// @param executor runs tasks later, never in the calling thread's stack
/// @param procedures those that are registered now, by name
/// @param owner what a registered query gets
public record RemoteParts(
        ServedCluster cluster,
        ClientNode node,
        Attempts attempts,
        @Nullable BudgetGate budget,
        MetadataPort zero,
        Executor executor,
        Numbers numbers,
        Supplier<Map<String, Procedure>> procedures,
        Supplier<Quorate> owner) {
    /// The writes of the node's [Session].
    public interface Attempts {
        /// Sends one attempt of a client that has chosen the key.
        CompletableFuture<Outcome> send(
                SessionKey key, VShardId vshard, Bytes command, Duration limit);

        /// The room for their results.
        default ResultLimits limits() {
            return ResultLimits.NONE;
        }

        /// Attempts whose results have limited room.
        static Attempts within(ResultLimits room, Attempts sender) {
            return new Attempts() {
                @Override
                public CompletableFuture<Outcome> send(
                        SessionKey key, VShardId vshard, Bytes command, Duration limit) {
                    return sender.send(key, vshard, command, limit);
                }

                @Override
                public ResultLimits limits() {
                    return room;
                }
            };
        }
    }

    /// The node's sequences.
    public interface Numbers {
        /// Begins a call of the node's [dev.quorate.internal.coordination.Coordinator], without
        /// blocking.
        CompletableFuture<CallResult> call(CoordinationCall call, Duration limit);
    }
}
