package dev.quorate.internal.kv.pubsub;

import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.state.DataRequests;
import dev.quorate.internal.kv.state.StepKeys;
import dev.quorate.internal.listener.request.CommandGroup;
import dev.quorate.internal.listener.request.CommandSpec;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.kv.command.DataCall;
import dev.quorate.types.Bytes;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The channel of a message.
///
/// @param topic [Topic#CHANNEL] or [Topic#SHARD_CHANNEL]
public record Destination(Topic topic, Bytes channel) {
    /// The channel of a step that is `PUBLISH` or `SPUBLISH`; otherwise null.
    public static @Nullable Destination of(KvWrite.Step step) {
        DataCall call = StepKeys.callOf(step);
        CommandSpec spec = call == null ? null : DataRequests.specOf(call);
        return call == null || spec == null || spec.group() != CommandGroup.PUBSUB
                ? null
                : new Destination(
                        spec.hasKeys() ? Topic.SHARD_CHANNEL : Topic.CHANNEL, call.words().get(1));
    }

    /// Size of the messages of a command or of `EXEC`; those of scripts are not known.
    public static long bytesOf(KvWrite.Step step) {
        long bytes = 0;
        for (KvWrite.Step command : StepKeys.commandsOf(step)) {
            if (of(command) != null) {
                bytes +=
                        Objects.requireNonNull(StepKeys.callOf(command)).words().getLast().length();
            }
        }
        return bytes;
    }

    /// The reply to a command or to `EXEC`, with the number of receivers for each message.
    public static Reply withReceivers(
            KvWrite.Step step, Reply reply, Map<Destination, Long> receivers) {
        if (step instanceof KvWrite.Step.Change(KvWrite.Transaction all)
                && reply instanceof Reply.Sequence(List<Reply> replies)) {
            return new Reply.Sequence(
                    IntStream.range(0, replies.size())
                            .mapToObj(i ->
                                    withReceivers(all.steps().get(i), replies.get(i), receivers))
                            .toList());
        }
        Destination own = of(step);
        return own != null && reply instanceof Reply.Int
                ? new Reply.Int(receivers.getOrDefault(own, 0L))
                : reply;
    }
}
