package dev.quorate.internal.kv.type;

import dev.quorate.internal.listener.request.CommandSpec;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.rows.keyspace.Cell;
import dev.quorate.internal.rows.keyspace.Keyspace;
import dev.quorate.internal.rows.keyspace.RefusedWrite;
import dev.quorate.internal.rows.keyspace.Semantics;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Executes commands on entries that consumers have received and not acknowledged.
final class StreamClaims {
    /// Pending entries that `XAUTOCLAIM` visits for each one that it may answer.
    private static final int ATTEMPTS = 10;

    private static final long USUAL_COUNT = 100;

    private final Keyspace keys;
    private final Elements elements;

    StreamClaims(Keyspace keys) {
        this.keys = keys;
        this.elements = new Elements(keys);
    }

    /// `XPENDING key group [[IDLE millis] start end count [consumer]]`.
    Reply pending(Words words, long now, long clockMillis) {
        Bytes key = words.next();
        Bytes name = words.next();
        boolean isSummary = !words.hasMore();
        long idleMin = words.has("idle") ? words.integer() : 0;
        StreamId first = isSummary ? StreamId.ZERO : Streams.first(words.next());
        StreamId last = isSummary ? StreamId.LAST : Streams.last(words.next());
        long count = isSummary ? 0 : Math.max(0, words.integer());
        Bytes consumer = words.hasMore() ? words.next() : null;
        words.end();
        Cell cell = elements.find(key, Cell.STREAM, now);
        StreamGroup group =
                StreamGroups.require(keys, key, cell, name, StreamGroups.GroupUse.CLAIM);
        if (isSummary) {
            return summary(group);
        }
        List<Reply> found = new ArrayList<>();
        StreamEntries room = new StreamEntries(keys.semantics());
        StreamGroup.PendingVisitor visitor =
                (id, entry) -> {
                    long idle = Math.max(0, clockMillis - entry.millis());
                    if (idle >= idleMin) {
                        Bytes owner = group.consumer(entry.consumer()).name;
                        room.require(StreamRows.content(List.of(owner)));
                        found.add(
                                Reply.list(
                                        id.reply(),
                                        new Reply.Bulk(owner),
                                        new Reply.Int(idle),
                                        new Reply.Int(entry.deliveries())));
                    }
                    return found.size() < count;
                };
        if (count == 0 || first.isAfter(last)) {
            return Reply.list();
        }
        if (consumer == null) {
            group.visitPending(first, last, visitor);
        } else {
            StreamConsumer owner = group.consumer(consumer);
            if (owner != null) {
                group.visitPendingOf(
                        owner.number,
                        first,
                        last,
                        id -> {
                            StreamGroup.Pending entry = group.pending(id);
                            return entry == null || visitor.pending(id, entry);
                        });
            }
        }
        return new Reply.Sequence(found);
    }

    private Reply summary(StreamGroup group) {
        if (group.pending() == 0) {
            return Reply.list(new Reply.Int(0), Reply.NIL, Reply.NIL, new Reply.NoSequence());
        }
        StreamId[] first = {StreamId.ZERO};
        group.visitPending(
                StreamId.ZERO,
                StreamId.LAST,
                (id, _) -> {
                    first[0] = id;
                    return false;
                });
        List<Reply> consumers = new ArrayList<>();
        StreamEntries room = new StreamEntries(keys.semantics());
        group.visitConsumers(consumer -> {
            if (consumer.pending > 0) {
                room.require(StreamRows.content(List.of(consumer.name)));
                consumers.add(
                        Reply.list(
                                new Reply.Bulk(consumer.name),
                                Reply.text(Long.toString(consumer.pending))));
            }
            return true;
        });
        return Reply.list(
                new Reply.Int(group.pending()),
                first[0].reply(),
                group.lastPending().reply(),
                new Reply.Sequence(consumers));
    }

    /// An entry that gets another consumer.
    ///
    /// @param content null if the entry was deleted
    private record Claim(
            StreamId id, @Nullable Bytes content, StreamGroup.@Nullable Pending before) {
        long deliveries() {
            return before == null ? 0 : before.deliveries();
        }
    }

    /// Options of `XCLAIM`.
    private static final class ClaimOptions {
        private long deliveredMillis;
        private long deliveries = -1;
        private boolean isForced;
        private boolean onlyIds;
        private StreamId last = StreamId.ZERO;

        ClaimOptions(long nowMillis) {
            deliveredMillis = nowMillis;
        }

        void read(Words words, long nowMillis) {
            while (words.hasMore()) {
                Bytes option = words.next();
                switch (CommandSpec.lower(option)) {
                    case "idle" ->
                            deliveredMillis =
                                    nowMillis
                                            - words.integerOr(
                                                    "ERR Invalid IDLE option argument for XCLAIM");
                    case "time" ->
                            deliveredMillis =
                                    words.integerOr("ERR Invalid TIME option argument for XCLAIM");
                    case "retrycount" -> {
                        deliveries = words.atLeast(0, "ERR RETRYCOUNT must not be negative");
                    }
                    case "force" -> isForced = true;
                    case "justid" -> onlyIds = true;
                    case "lastid" -> last = StreamId.parse(words.next(), 0);
                    default ->
                            throw new RefusedWrite(
                                            "ERR Unrecognized XCLAIM option '"
                                                    + Words.shown(option)
                                                    + "'")
                                    .formerly("ERR unknown option of XCLAIM");
                }
            }
            // a time in the future would be a mistake
            if (deliveredMillis < 0 || deliveredMillis > nowMillis) {
                deliveredMillis = nowMillis;
            }
        }
    }

    /// `XCLAIM key group consumer min-idle id … [options]`.
    Reply claim(Words words, long now) {
        long nowMillis = TimeUnit.MICROSECONDS.toMillis(now);
        Bytes key = words.next();
        Bytes name = words.next();
        Bytes consumerName = words.next();
        long idleMin =
                Math.max(0, words.integerOr("ERR Invalid min-idle-time argument for XCLAIM"));
        List<StreamId> ids = new ArrayList<>();
        while (words.hasMore() && words.startsWithDigit()) {
            ids.add(StreamId.parse(words.next(), 0));
        }
        if (ids.isEmpty()) {
            throw Words.syntax();
        }
        ClaimOptions options = new ClaimOptions(nowMillis);
        options.read(words, nowMillis);
        Cell cell = elements.find(key, Cell.STREAM, now);
        StreamGroup group =
                StreamGroups.require(keys, key, cell, name, StreamGroups.GroupUse.CLAIM);
        StreamRows rows = group.rows();
        List<Claim> claims = new ArrayList<>();
        StreamEntries room = new StreamEntries(keys.semantics());
        for (StreamId id : ids) {
            StreamGroup.Pending before = group.pending(id);
            Bytes content = rows.get(StreamRows.entry(id));
            boolean isClaimed =
                    before == null
                            ? options.isForced && content != null
                            : content == null || nowMillis - before.millis() >= idleMin;
            if (isClaimed) {
                room.require(content == null || options.onlyIds ? StreamEntries.NONE : content);
                claims.add(new Claim(id, content, before));
            }
        }
        if (options.last.isAfter(group.last)) {
            group.last = options.last;
        }
        List<Reply> answer = new ArrayList<>();
        for (Claim claim : claims) {
            if (claim.content() == null) {
                group.release(claim.id());
            } else {
                // an id may be named twice
                StreamGroup.Pending before = group.pending(claim.id());
                long usual = (before == null ? 1 : before.deliveries()) + (options.onlyIds ? 0 : 1);
                StreamConsumer consumer = group.consumer(consumerName, nowMillis);
                consumer.activeMillis = nowMillis;
                group.assign(
                        claim.id(),
                        consumer,
                        options.deliveredMillis,
                        options.deliveries >= 0 ? options.deliveries : usual);
                answer.add(answer(claim.id(), claim.content(), options.onlyIds));
            }
        }
        save(key, cell, group);
        return new Reply.Sequence(answer);
    }

    private static Reply answer(StreamId id, Bytes content, boolean onlyId) {
        return onlyId ? id.reply() : StreamEntries.reply(id, content);
    }

    private void save(Bytes key, @Nullable Cell cell, StreamGroup group) {
        group.save();
        if (group.hasNewConsumer() && cell != null) {
            keys.putUnnoticed(key, cell);
        }
    }

    /// `XAUTOCLAIM key group consumer min-idle start [COUNT count] [JUSTID]`.
    Reply claimOldest(Words words, long now) {
        long nowMillis = TimeUnit.MICROSECONDS.toMillis(now);
        Bytes key = words.next();
        Bytes name = words.next();
        Bytes consumerName = words.next();
        long idleMin =
                Math.max(0, words.integerOr("ERR Invalid min-idle-time argument for XAUTOCLAIM"));
        StreamId start = Streams.first(words.next());
        long count = USUAL_COUNT;
        boolean onlyIds = false;
        while (words.hasMore()) {
            switch (words.option()) {
                case "count" -> count = words.atLeast(1, "ERR COUNT must be > 0");
                case "justid" -> onlyIds = true;
                default -> throw Words.syntax();
            }
        }
        Cell cell = elements.find(key, Cell.STREAM, now);
        StreamGroup group =
                StreamGroups.require(keys, key, cell, name, StreamGroups.GroupUse.CLAIM);
        StreamRows rows = group.rows();
        List<Claim> claims = new ArrayList<>();
        StreamEntries room = new StreamEntries(keys.semantics());
        long most = Math.min(count, Semantics.MOVED_MAX);
        boolean withContent = !onlyIds;
        int[] visited = {0};
        StreamId[] next = {StreamId.ZERO};
        group.visitPending(
                start,
                StreamId.LAST,
                (id, before) -> {
                    Bytes content = rows.get(StreamRows.entry(id));
                    boolean isClaimed = content == null || nowMillis - before.millis() >= idleMin;
                    boolean isEnd =
                            claims.size() == most
                                    || visited[0]++ == ATTEMPTS * most
                                    || (isClaimed
                                            && !room.hasRoom(
                                                    content == null || !withContent
                                                            ? StreamEntries.NONE
                                                            : content));
                    if (isEnd) {
                        next[0] = id;
                    } else if (isClaimed) {
                        claims.add(new Claim(id, content, before));
                    }
                    return !isEnd;
                });
        List<Reply> answer = new ArrayList<>();
        List<Reply> deleted = new ArrayList<>();
        for (Claim claim : claims) {
            if (claim.content() == null) {
                group.release(claim.id());
                deleted.add(claim.id().reply());
            } else {
                StreamConsumer consumer = group.consumer(consumerName, nowMillis);
                consumer.activeMillis = nowMillis;
                group.assign(
                        claim.id(), consumer, nowMillis, claim.deliveries() + (onlyIds ? 0 : 1));
                answer.add(answer(claim.id(), claim.content(), onlyIds));
            }
        }
        save(key, cell, group);
        return Reply.list(next[0].reply(), new Reply.Sequence(answer), new Reply.Sequence(deleted));
    }
}
