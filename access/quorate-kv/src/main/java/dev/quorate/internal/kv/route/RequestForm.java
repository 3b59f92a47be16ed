package dev.quorate.internal.kv.route;

import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.transaction.SlotRequest;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.listener.resp.ReplyLimit;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/// The form in which one or more Redis commands travel to their groups. [ShardRoute#send] executes
/// each.
public sealed interface RequestForm {
    /// A read of one group, whose reply may be [Reply.TooLarge].
    record Query(ShardPlan.Read plan, boolean allowReplica, ReplyLimit limit, Duration time)
            implements RequestForm {}

    /// A read that has reserved memory for a large request or reply.
    record LargeQuery(ShardPlan.Read plan, boolean allowReplica) implements RequestForm {}

    /// The five forms of a write.
    sealed interface Write extends RequestForm {}

    /// A write that needs one entry in the log of one group, and no lock.
    sealed interface InOneLog extends Write {
        /// A slot of that group.
        int slot();

        /// The content of the entry.
        KvWrite write();

        /// The size beyond which the entry has no effect, and its reply is [Reply.TooLarge].
        ReplyLimit limit();
    }

    /// One command as one log entry.
    record Entry(int slot, KvWrite write, ReplyLimit limit) implements InOneLog {}

    /// Pipelined commands on one slot as one log entry.
    ///
    /// @param write a [KvWrite.Batch]
    record Batch(int slot, KvWrite write, ReplyLimit limit) implements InOneLog {}

    /// An entry or a batch for a leader on another node. The group keeps its result, so this node
    /// can retry it if that leader fails (rule R20).
    record SessionWrite(InOneLog content) implements Write {}

    /// Commands on any slots as one transaction, which may share its locks and its two-phase commit
    /// with those of other connections. Reads of several slots have this form, too.
    record SharedTransaction(List<SlotRequest> requests, Duration time) implements Write {}

    /// One command whose arguments or reply exceed an entry, as a transaction of its own.
    record LargeTransaction(ShardPlan.OnShard plan) implements Write {}

    /// The form of a command that has reserved memory for a large request or reply.
    static RequestForm large(ShardPlan.OnShard plan, boolean allowReplica) {
        return plan instanceof ShardPlan.Read read
                ? new LargeQuery(read, allowReplica)
                : new LargeTransaction(plan);
    }

    /// Splits the reply to the request into the replies to its first commands. The remaining
    /// commands were not executed.
    ///
    /// @param commands how many it has carried
    default List<Reply> replies(Reply whole, int commands) {
        if (commands == 1 || !(whole instanceof Reply.Sequence(List<Reply> items))) {
            return Collections.nCopies(commands, whole);
        }
        return switch (this) {
            case SessionWrite(InOneLog content) -> content.replies(whole, commands);
            case Batch(_, KvWrite.Batch _, _) ->
                    items.stream()
                            .map(item -> ShardRoute.decode(((Reply.Bulk) item).value()))
                            .toList();
            case Batch _, SharedTransaction _ -> items;
            case Entry _, LargeTransaction _, Query _, LargeQuery _ ->
                    throw new IllegalArgumentException("this form has one command");
        };
    }
}
