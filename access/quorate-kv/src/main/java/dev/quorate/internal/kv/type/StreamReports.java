package dev.quorate.internal.kv.type;

import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.rows.keyspace.Cell;
import dev.quorate.internal.rows.keyspace.Keyspace;
import dev.quorate.internal.rows.keyspace.RefusedWrite;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Executes `XINFO`, which describes a stream, its groups and their consumers.
final class StreamReports {
    /// Entries that Redis stores in one node of its tree.
    private static final int NODE_ENTRIES = 100;

    private static final long USUAL_COUNT = 10;

    private final Keyspace keys;
    private final Elements elements;

    StreamReports(Keyspace keys) {
        this.keys = keys;
        this.elements = new Elements(keys);
    }

    /// @param clockMillis for the time since a consumer was active
    Reply describe(Words words, long now, long clockMillis) {
        String subcommand = words.option();
        Bytes key = words.next();
        Cell cell = elements.find(key, Cell.STREAM, now);
        if (cell == null) {
            return new Reply.Failure("ERR no such key");
        }
        return switch (subcommand) {
            case "stream" -> {
                boolean isFull = words.has("full");
                long count =
                        isFull && words.has("count") ? Math.max(0, words.integer()) : USUAL_COUNT;
                words.end();
                yield isFull ? full(key, cell, count) : stream(key, cell);
            }
            case "groups" -> {
                words.end();
                yield groups(new StreamRows(keys, key, cell), StreamHeader.of(cell));
            }
            case "consumers" -> {
                Bytes name = words.next();
                words.end();
                yield consumers(
                        StreamGroups.require(keys, key, cell, name, StreamGroups.GroupUse.MANAGE),
                        clockMillis);
            }
            default -> throw new RefusedWrite("ERR unknown subcommand of XINFO");
        };
    }

    private static void add(List<Reply> to, String name, Reply value) {
        to.add(Reply.text(name));
        to.add(value);
    }

    private static void add(List<Reply> to, String name, long value) {
        add(to, name, new Reply.Int(value));
    }

    private static List<Reply> numbers(StreamHeader stream) {
        List<Reply> parts = new ArrayList<>();
        long nodes = (stream.entries() + NODE_ENTRIES - 1) / NODE_ENTRIES;
        add(parts, "length", stream.entries());
        add(parts, "radix-tree-keys", nodes);
        add(parts, "radix-tree-nodes", nodes + 1);
        add(parts, "last-generated-id", stream.last().reply());
        add(parts, "max-deleted-entry-id", stream.deleted().reply());
        add(parts, "entries-added", stream.added());
        add(parts, "recorded-first-entry-id", stream.first().reply());
        return parts;
    }

    private Reply stream(Bytes key, Cell cell) {
        StreamHeader stream = StreamHeader.of(cell);
        StreamRows rows = new StreamRows(keys, key, cell);
        List<Reply> parts = numbers(stream);
        long[] groups = {0};
        rows.visitGroups((_, _) -> ++groups[0] > 0);
        add(parts, "groups", groups[0]);
        add(parts, "first-entry", end(rows, stream, false));
        add(parts, "last-entry", end(rows, stream, true));
        return new Reply.Dictionary(parts);
    }

    private Reply end(StreamRows rows, StreamHeader stream, boolean isLast) {
        return stream.entries() == 0
                ? Reply.NIL
                : new StreamEntries(keys.semantics())
                        .range(rows, stream.first(), stream.last(), 1, isLast)
                        .getFirst();
    }

    private static Reply orNil(@Nullable Long number) {
        return number == null ? Reply.NIL : new Reply.Int(number);
    }

    private static Reply read(StreamGroup group) {
        return group.read == StreamHeader.UNKNOWN ? Reply.NIL : new Reply.Int(group.read);
    }

    /// Number of entries that the group has not read; null if it is unknown.
    private static @Nullable Long lag(StreamHeader stream, StreamGroup group) {
        if (stream.added() == 0) {
            return 0L;
        }
        boolean isCounted = group.read != StreamHeader.UNKNOWN && !stream.hasGapsAfter(group.last);
        long read = isCounted ? group.read : stream.addedUpTo(group.last);
        return read == StreamHeader.UNKNOWN ? null : stream.added() - read;
    }

    private List<StreamGroup> groupsOf(StreamRows rows) {
        List<StreamGroup> groups = new ArrayList<>();
        StreamEntries room = new StreamEntries(keys.semantics());
        rows.visitGroups((name, row) -> {
            room.require(StreamRows.content(List.of(name)));
            return groups.add(StreamGroup.decode(rows, name, row));
        });
        return groups;
    }

    private Reply groups(StreamRows rows, StreamHeader stream) {
        List<Reply> found = new ArrayList<>();
        for (StreamGroup group : groupsOf(rows)) {
            List<Reply> parts = new ArrayList<>();
            add(parts, "name", new Reply.Bulk(group.name));
            add(parts, "consumers", group.consumers());
            add(parts, "pending", group.pending());
            add(parts, "last-delivered-id", group.last.reply());
            add(parts, "entries-read", read(group));
            add(parts, "lag", orNil(lag(stream, group)));
            found.add(new Reply.Dictionary(parts));
        }
        return new Reply.Sequence(found);
    }

    private Reply consumers(StreamGroup group, long clockMillis) {
        List<Reply> found = new ArrayList<>();
        StreamEntries room = new StreamEntries(keys.semantics());
        group.visitConsumers(consumer -> {
            room.require(StreamRows.content(List.of(consumer.name)));
            List<Reply> parts = new ArrayList<>();
            add(parts, "name", new Reply.Bulk(consumer.name));
            add(parts, "pending", consumer.pending);
            add(parts, "idle", Math.max(0, clockMillis - consumer.seenMillis));
            add(
                    parts,
                    "inactive",
                    consumer.activeMillis == StreamConsumer.NEVER
                            ? StreamConsumer.NEVER
                            : Math.max(0, clockMillis - consumer.activeMillis));
            return found.add(new Reply.Dictionary(parts));
        });
        return new Reply.Sequence(found);
    }

    /// `XINFO STREAM key FULL`.
    ///
    /// @param count most entries of each list; 0 for no limit
    private Reply full(Bytes key, Cell cell, long count) {
        StreamHeader stream = StreamHeader.of(cell);
        StreamRows rows = new StreamRows(keys, key, cell);
        StreamEntries room = new StreamEntries(keys.semantics());
        List<Reply> parts = numbers(stream);
        add(
                parts,
                "entries",
                stream.entries() == 0
                        ? Reply.list()
                        : new Reply.Sequence(
                                room.range(rows, stream.first(), stream.last(), count, false)));
        List<Reply> groups = new ArrayList<>();
        for (StreamGroup group : groupsOf(rows)) {
            groups.add(full(stream, group, count, room));
        }
        add(parts, "groups", new Reply.Sequence(groups));
        return new Reply.Dictionary(parts);
    }

    private static Reply full(
            StreamHeader stream, StreamGroup group, long count, StreamEntries room) {
        List<Reply> pending = new ArrayList<>();
        group.visitPending(
                StreamId.ZERO,
                StreamId.LAST,
                (id, entry) -> {
                    Bytes owner = group.consumer(entry.consumer()).name;
                    room.require(StreamRows.content(List.of(owner)));
                    pending.add(
                            Reply.list(
                                    id.reply(),
                                    new Reply.Bulk(owner),
                                    new Reply.Int(entry.millis()),
                                    new Reply.Int(entry.deliveries())));
                    return pending.size() != count;
                });
        List<Reply> consumers = new ArrayList<>();
        group.visitConsumers(consumer -> {
            room.require(StreamRows.content(List.of(consumer.name)));
            return consumers.add(full(group, consumer, count, room));
        });
        List<Reply> parts = new ArrayList<>();
        add(parts, "name", new Reply.Bulk(group.name));
        add(parts, "last-delivered-id", group.last.reply());
        add(parts, "entries-read", read(group));
        add(parts, "lag", orNil(lag(stream, group)));
        add(parts, "pel-count", group.pending());
        add(parts, "pending", new Reply.Sequence(pending));
        add(parts, "consumers", new Reply.Sequence(consumers));
        return new Reply.Dictionary(parts);
    }

    private static Reply full(
            StreamGroup group, StreamConsumer consumer, long count, StreamEntries room) {
        List<Reply> pending = new ArrayList<>();
        group.visitPendingOf(
                consumer.number,
                StreamId.ZERO,
                StreamId.LAST,
                id -> {
                    StreamGroup.Pending entry = group.pending(id);
                    room.require(StreamEntries.NONE);
                    if (entry != null) {
                        pending.add(
                                Reply.list(
                                        id.reply(),
                                        new Reply.Int(entry.millis()),
                                        new Reply.Int(entry.deliveries())));
                    }
                    return pending.size() != count;
                });
        List<Reply> parts = new ArrayList<>();
        add(parts, "name", new Reply.Bulk(consumer.name));
        add(parts, "seen-time", consumer.seenMillis);
        add(parts, "active-time", consumer.activeMillis);
        add(parts, "pel-count", consumer.pending);
        add(parts, "pending", new Reply.Sequence(pending));
        return new Reply.Dictionary(parts);
    }
}
