package dev.quorate.internal.kv.state;

import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.command.KvWrite.Step;
import dev.quorate.internal.kv.type.Refusals;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.listener.resp.ReplyLimit;
import dev.quorate.internal.rows.keyspace.Keyspace;
import dev.quorate.internal.rows.keyspace.LimitExceeded;
import dev.quorate.internal.rows.keyspace.Work;
import dev.quorate.kv.command.KvQuery;

/// Executes requests on the private copy of a transaction, with the results and limits that each
/// would have as a log entry or query.
public final class StepExecutor {
    private StepExecutor() {}

    /// Executes one request. At a limit it changes nothing.
    ///
    /// @param isLarge whether the node has reserved memory for a large request and reply
    public static Reply execute(
            Keyspace keys, Step step, long micros, boolean isLarge, ReplyLimit room) {
        boolean isScript = step instanceof Step.Ask(KvQuery.RunScript _);
        if (isLarge) {
            keys.work().beginLarge();
        } else {
            keys.work()
                    .begin(
                            step instanceof Step.Change || isScript
                                    ? Work.STEPS_MAX
                                    : Long.MAX_VALUE);
            keys.work().limitReply(room.bytes());
        }
        try {
            return switch (step) {
                case Step.Change(KvWrite write) -> new Writes(keys).apply(write, micros);
                case Step.Ask(KvQuery query) -> {
                    Reply reply = new KvQueries(keys).answer(query, micros, micros);
                    yield isLarge || room.admits(reply, isScript)
                            ? reply
                            : new Reply.TooLarge(Reply.sizeBytes(reply));
                }
            };
        } catch (LimitExceeded limit) {
            return limit.isLargeReply() ? Refusals.ofWrite(limit, "") : Refusals.reply(limit);
        }
    }
}
