package dev.quorate.internal.kv.state;

import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.type.CallHandler;
import dev.quorate.internal.kv.type.Invocation;
import dev.quorate.internal.listener.request.CommandDefinition;
import dev.quorate.internal.listener.request.CommandFamily;
import dev.quorate.internal.listener.request.CommandGroup;
import dev.quorate.internal.listener.request.CommandSpec;
import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.internal.listener.request.ReplySize;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.rows.keyspace.Cell;
import dev.quorate.internal.rows.keyspace.LimitExceeded;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// Executes `DUMP`, and the part of `MDUMP` that belongs to one group.
record KeyDump(Invocation call) {
    /// The definitions of these commands.
    static final List<CommandDefinition<CallHandler<KeyDump>>> COMMANDS =
            List.of(
                    new CommandFamily<CallHandler<KeyDump>>(CommandGroup.GENERIC)
                            .read("dump", 2)
                            .key(1)
                            .reply(ReplySize.MANY_VALUES)
                            .since(ClusterVersion.V4)
                            .doc(
                                    "2.6.0",
                                    "O(N)",
                                    "Returns the value of a key as bytes for RESTORE.")
                            .differs(
                                    "In a format of Quorate, with at most 31 MiB. Redis does not"
                                        + " accept it: use [`quorate"
                                        + " export`](moving-from-redis.md#export). A stream may"
                                        + " have about 40,000 small entries; it keeps its groups,"
                                        + " consumers and pending entries, except those whose"
                                        + " content was deleted.")
                            .runs(KeyDump::dump),
                    new CommandFamily<CallHandler<KeyDump>>(CommandGroup.GENERIC)
                            .read("mdump", -2)
                            .keys(1, -1)
                            .reply(ReplySize.MANY_VALUES)
                            .since(ClusterVersion.V5)
                            .doc("7.2.0", "O(N)", "Returns the expiries and the dumps of keys.")
                            .differs(
                                    "Only in Quorate: see [many keys](#many-keys-at-once). The"
                                        + " reply has at most 4 MiB, of which each key has an equal"
                                        + " share; the keys of a vShard that exceed theirs get an"
                                        + " error.")
                            .runs(KeyDump::dumpMany));

    private Reply dump() throws RefusedException {
        Bytes key = call.request().words().get(1);
        Cell cell = call.keys().live(key, call.now());
        return cell == null ? Reply.NIL : dump(key, cell, new KvQueries(call.keys()));
    }

    /// For each key nil, or its expiry as in `PEXPIRETIME` and its dump.
    private Reply dumpMany() throws RefusedException {
        KvQueries queries = new KvQueries(call.keys());
        long bytesMax = call.keys().semantics().replyBytesMax();
        List<Reply> replies = new ArrayList<>();
        long bytes = 0;
        for (Bytes key : call.request().words().subList(1, call.request().words().size())) {
            call.keys().work().check();
            Cell cell = call.keys().live(key, call.now());
            replies.add(
                    cell == null
                            ? Reply.NIL
                            : Reply.list(
                                    new Reply.Int(
                                            KvQueries.expiry(
                                                    cell, KvQuery.Form.AT_MILLIS, call.now())),
                                    dump(key, cell, queries)));
            bytes += Reply.sizeBytes(replies.getLast());
            if (bytes > bytesMax) {
                throw LimitExceeded.ofReply(bytesMax);
            }
        }
        return new Reply.Sequence(replies);
    }

    private Reply dump(Bytes key, Cell cell, KvQueries queries) throws RefusedException {
        DumpedValue.Type type = DumpedValue.Type.of(cell.type().toUtf8());
        List<Bytes> words = type.reading(key);
        CommandSpec reader = Objects.requireNonNull(DataRequests.find(words.getFirst()));
        KvWrite.Step.Ask step =
                (KvWrite.Step.Ask) new DataRequests(Integer.MAX_VALUE).step(reader, words);
        Reply content = queries.answer(step.query(), call.now(), call.seed());
        return content instanceof Reply.AnyError ? content : DumpedValue.of(type, content).reply();
    }
}
