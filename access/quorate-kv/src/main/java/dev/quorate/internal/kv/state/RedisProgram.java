package dev.quorate.internal.kv.state;

import dev.quorate.api.StateMachine.Command;
import dev.quorate.api.UnknownCommand;
import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.command.ReplyCodec;
import dev.quorate.internal.kv.command.WriteCodec;
import dev.quorate.internal.kv.type.Refusals;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.listener.resp.ReplyLimit;
import dev.quorate.internal.olddata.PastFeature;
import dev.quorate.internal.read.ExportRequest;
import dev.quorate.internal.rows.keyspace.KeyChanges;
import dev.quorate.internal.rows.keyspace.Keyspace;
import dev.quorate.internal.rows.keyspace.LimitExceeded;
import dev.quorate.internal.rows.keyspace.Semantics;
import dev.quorate.internal.rows.keyspace.Work;
import dev.quorate.internal.rows.machine.RowProgram;
import dev.quorate.internal.service.WatchRequest;
import dev.quorate.internal.transaction.LockSet;
import dev.quorate.kv.command.DataCall;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.kv.command.QueryCodec;
import dev.quorate.types.Bytes;
import dev.quorate.types.MalformedBytes;
import dev.quorate.types.SlotSet;
import dev.quorate.types.VShardId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decodes and executes the writes and queries of Redis.
public final class RedisProgram implements RowProgram {
    private final Keyspace keys;
    private final Writes writes;
    private final KvQueries queries;

    public RedisProgram(Keyspace keys) {
        this.keys = keys;
        writes = new Writes(keys);
        queries = new KvQueries(keys);
    }

    @Override
    public boolean accepts(Bytes request) {
        return true;
    }

    @Override
    public Bytes apply(Command command) {
        Reply reply = execute(command);
        return keys.changes().hasPublished()
                        && PastFeature.CLUSTER_PUB_SUB.isIn(keys.semantics().version())
                ? ReplyCodec.encodePublished(reply)
                : ReplyCodec.encode(reply);
    }

    private Reply execute(Command command) {
        if (WriteCodec.versionOf(command.command()) == WriteCodec.UNKNOWN) {
            throw new UnknownCommand(
                    "the write in entry "
                            + command.index()
                            + " has "
                            + WriteCodec.describe(command.command()));
        }
        KvWrite write;
        try {
            write = WriteCodec.decode(command.command());
        } catch (MalformedBytes e) {
            return new Reply.Failure("ERR malformed command: " + e.getMessage());
        }
        for (DataCall call : CommandCatalog.callsOf(write)) {
            if (CommandCatalog.STORE.definition(call) == null) {
                throw new UnknownCommand(
                        "the write in entry "
                                + command.index()
                                + " has the command "
                                + call.words().getFirst().toUtf8());
            }
        }
        keys.follow(new Semantics(WriteCodec.semanticsOf(command.command())));
        keys.work().limitReply(WriteCodec.limitOf(command.command()).bytes());
        return writes.apply(write, command.stampMicros());
    }

    @Override
    public Bytes query(Bytes query, long logMicros, long nowMicros) {
        Reply reply;
        try {
            KvQuery decoded = QueryCodec.decode(query);
            Bytes report = report(decoded, keys.changes(), keys.status().index());
            if (report != null) {
                return report;
            }
            boolean isScript = decoded instanceof KvQuery.RunScript;
            keys.follow(Semantics.LATEST);
            keys.work().begin(isScript ? Work.STEPS_MAX : Long.MAX_VALUE);
            reply = queries.answer(decoded, logMicros, nowMicros);
            ReplyLimit room = QueryCodec.limitOf(query);
            if (room != null && !room.admits(reply, isScript)) {
                reply = new Reply.TooLarge(Reply.sizeBytes(reply));
            }
        } catch (LimitExceeded limit) {
            reply = Refusals.reply(limit);
        } catch (MalformedBytes e) {
            reply = new Reply.Failure("ERR malformed query: " + e.getMessage());
        }
        return ReplyCodec.encode(reply);
    }

    /// The encoded report of changes that a query wants; null for another query.
    ///
    /// @throws dev.quorate.api.NotYet if nothing has changed
    public static @Nullable Bytes report(KvQuery query, KeyChanges changes, long applied) {
        return switch (query) {
            case KvQuery.Changes(Bytes key, long after) ->
                    changes.ofKeys()
                            .recent()
                            .after(after, key.isEmpty() ? null : key, applied)
                            .encode();
            case KvQuery.Follow(Bytes key, WatchRequest request) ->
                    changes.ofKeys().next(key, request, applied).encode();
            case KvQuery.Events(long after) -> changes.eventsAfter(after, applied);
            case KvQuery.Messages(long after, boolean namesLost) ->
                    changes.messagesAfter(after, namesLost, applied);
            case KvQuery.LastMessage _ -> ReplyCodec.encode(new Reply.Int(changes.lastMessage()));
            default -> null;
        };
    }

    @Override
    public SlotSet slotsOf(Bytes command) {
        return StepKeys.slotsOf(WriteCodec.decode(command));
    }

    @Override
    public SlotSet slotsOfQuery(Bytes query) {
        return StepKeys.slotsOf(QueryCodec.decode(query));
    }

    @Override
    public LockSet locksOfQuery(Bytes query) {
        return StepKeys.locksOf(QueryCodec.decode(query));
    }

    @Override
    public List<VShardId> vshardsOf(Bytes command) {
        return RequestShards.of(WriteCodec.decode(command));
    }

    @Override
    public List<VShardId> vshardsOfQuery(Bytes query) {
        return RequestShards.of(QueryCodec.decode(query));
    }

    @Override
    public List<String> backupFormats() {
        return List.of(ExportRequest.STORE);
    }
}
