package dev.quorate.internal.kv.type;

import static dev.quorate.internal.listener.request.CommandFlag.FAST;
import static dev.quorate.internal.listener.request.CommandFlag.LOADING;
import static dev.quorate.internal.listener.request.CommandFlag.STALE;
import static dev.quorate.internal.types.ClusterVersion.V2;

import dev.quorate.internal.kv.command.PublishedMessage;
import dev.quorate.internal.listener.request.ChannelUse;
import dev.quorate.internal.listener.request.CommandDefinition;
import dev.quorate.internal.listener.request.CommandFamily;
import dev.quorate.internal.listener.request.CommandFlag;
import dev.quorate.internal.listener.request.CommandGroup;
import dev.quorate.internal.listener.request.InTransaction;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.types.Bytes;
import java.util.List;

/// Executes the commands that send a message to subscribers.
public final class Publications {
    private static final CommandFamily<CallHandler<Publications>> PUBSUB =
            new CommandFamily<>(CommandGroup.PUBSUB);

    /// The definitions of these commands.
    public static final List<CommandDefinition<CallHandler<Publications>>> COMMANDS =
            List.of(
                    PUBSUB.command("publish", 3, CommandFlag.PUBSUB, LOADING, STALE, FAST)
                            .channels(ChannelUse.FIRST)
                            .inTransaction(InTransaction.QUEUED)
                            .since(V2)
                            .doc(
                                    "2.0.0",
                                    "O(N)",
                                    "Sends a message to the subscribers of a channel.")
                            .differs(
                                    "Counts the receivers of all nodes on the plain port, otherwise"
                                        + " those of this node. In a script it returns 0, unless"
                                        + " the script runs on the plain port and names it"
                                        + " literally in an expression, as in `local n ="
                                        + " redis.call('publish', ...)`; such a script always runs"
                                        + " as a transaction.")
                            .runs(on -> on.publish(/* isSharded= */ false)),
                    PUBSUB.command("spublish", 3, CommandFlag.PUBSUB, LOADING, STALE, FAST)
                            .key(1)
                            .channels(ChannelUse.FIRST)
                            .since(V2)
                            .doc(
                                    "7.0.0",
                                    "O(N)",
                                    "Sends a message to the subscribers of a shard channel.")
                            .differs(
                                    "Counts receivers as PUBLISH does. In a script or transaction"
                                        + " on a cluster port, the channel must be in the slot of"
                                        + " the keys.")
                            .runs(on -> on.publish(/* isSharded= */ true)));

    private final Invocation call;

    public Publications(Invocation call) {
        this.call = call;
    }

    private Reply publish(boolean isSharded) {
        Bytes channel = call.words().next();
        Bytes content = call.words().next();
        call.keys()
                .publish(
                        channel,
                        new PublishedMessage(isSharded, content).encode(),
                        content.length());
        return new Reply.Int(0);
    }
}
