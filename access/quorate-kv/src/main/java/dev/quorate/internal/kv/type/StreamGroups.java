package dev.quorate.internal.kv.type;

import dev.quorate.api.NotYet;
import dev.quorate.internal.listener.request.StreamReading;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.rows.keyspace.Cell;
import dev.quorate.internal.rows.keyspace.Keyspace;
import dev.quorate.internal.rows.keyspace.RefusedWrite;
import dev.quorate.kv.command.Database;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Executes commands with which consumers of a group divide the entries of a stream.
final class StreamGroups {
    private static final Reply ZERO = new Reply.Int(0);
    private static final Reply ONE = new Reply.Int(1);

    private final Keyspace keys;
    private final Elements elements;

    StreamGroups(Keyspace keys) {
        this.keys = keys;
        this.elements = new Elements(keys);
    }

    private @Nullable Cell find(Bytes key, long now) {
        return elements.find(key, Cell.STREAM, now);
    }

    /// What a group is needed for. Redis has an error for each.
    enum GroupUse {
        READ,
        CLAIM,
        MANAGE;

        private String error(String key, String group) {
            String neither = "No such key '" + key + "' or consumer group '" + group + "'";
            return switch (this) {
                case READ -> neither + " in XREADGROUP with GROUP option";
                case CLAIM -> neither;
                case MANAGE -> "No such consumer group '" + group + "' for key name '" + key + "'";
            };
        }
    }

    /// The group that a command needs.
    ///
    /// @param cell null if there is no such key
    /// @throws RefusedWrite if there is no such group
    static StreamGroup require(
            Keyspace keys, Bytes key, @Nullable Cell cell, Bytes name, GroupUse use) {
        StreamGroup group =
                cell == null ? null : StreamGroup.find(new StreamRows(keys, key, cell), name);
        if (group == null) {
            throw new RefusedWrite(
                            "NOGROUP "
                                    + use.error(
                                            Words.shown(Database.named(key)), Words.shown(name)))
                    .formerly(
                            "NOGROUP the stream or its consumer group does not exist: create it"
                                    + " with XGROUP CREATE and MKSTREAM");
        }
        return group;
    }

    /// `XGROUP`.
    Reply change(Words words, long now) {
        String subcommand = words.option();
        Bytes key = words.next();
        return switch (subcommand) {
            case "create" -> create(key, words, now);
            case "setid" -> {
                Bytes name = words.next();
                Bytes start = words.next();
                long read = entriesRead(words);
                words.end();
                Cell cell = existing(key, now);
                StreamGroup group = require(keys, key, cell, name, GroupUse.MANAGE);
                StreamHeader stream = StreamHeader.of(cell);
                group.last = startOrEnd(start, stream.last());
                group.read = read;
                group.save();
                keys.putUnnoticed(key, cell);
                yield Reply.OK;
            }
            case "destroy" -> {
                Bytes name = words.next();
                words.end();
                Cell cell = existing(key, now);
                StreamGroup group = StreamGroup.find(new StreamRows(keys, key, cell), name);
                if (group == null) {
                    yield ZERO;
                }
                group.remove();
                keys.putUnnoticed(key, cell);
                yield ONE;
            }
            case "createconsumer" -> {
                Bytes name = words.next();
                Bytes consumer = words.next();
                words.end();
                Cell cell = existing(key, now);
                StreamGroup group = require(keys, key, cell, name, GroupUse.MANAGE);
                if (group.consumer(consumer) != null) {
                    yield ZERO;
                }
                group.consumer(consumer, TimeUnit.MICROSECONDS.toMillis(now));
                group.save();
                keys.putUnnoticed(key, cell);
                yield ONE;
            }
            case "delconsumer" -> {
                Bytes name = words.next();
                Bytes consumer = words.next();
                words.end();
                Cell cell = existing(key, now);
                yield new Reply.Int(
                        removeConsumer(
                                key,
                                cell,
                                require(keys, key, cell, name, GroupUse.MANAGE),
                                consumer));
            }
            default -> throw new RefusedWrite("ERR unknown subcommand of XGROUP");
        };
    }

    private Cell existing(Bytes key, long now) {
        Cell cell = find(key, now);
        if (cell == null) {
            throw new RefusedWrite(
                            "ERR The XGROUP subcommand requires the key to exist. Note that for"
                                    + " CREATE you may want to use the MKSTREAM option to create an"
                                    + " empty stream automatically.")
                    .formerly(
                            "ERR XGROUP needs a key that exists: CREATE makes it with the option"
                                    + " MKSTREAM");
        }
        return cell;
    }

    private StreamId startOrEnd(Bytes text, StreamId last) {
        return switch (keys.semantics().setsGroupsToEnds() ? text.toUtf8() : "") {
            case "-" -> StreamId.ZERO;
            case "+" -> StreamId.LAST;
            default -> start(text, last);
        };
    }

    private static StreamId start(Bytes text, StreamId last) {
        return text.equals(StreamReading.LAST) ? last : StreamId.parse(text, 0);
    }

    /// `[ENTRIESREAD count]`.
    private static long entriesRead(Words words) {
        return words.has("entriesread")
                ? words.integerFrom(
                        StreamHeader.UNKNOWN, "ERR value for ENTRIESREAD must be positive or -1")
                : StreamHeader.UNKNOWN;
    }

    /// `XGROUP CREATE key group id [MKSTREAM] [ENTRIESREAD count]`.
    private Reply create(Bytes key, Words words, long now) {
        Bytes name = words.next();
        Bytes start = words.next();
        boolean makesStream = words.has("mkstream");
        long read = entriesRead(words);
        makesStream |= keys.semantics().checksEdgeArguments() && words.has("mkstream");
        words.end();
        Cell old = makesStream ? find(key, now) : existing(key, now);
        StreamId first = start(start, old == null ? StreamId.ZERO : StreamHeader.of(old).last());
        StreamHeader stream =
                old == null ? StreamHeader.empty(keys.newStamp(key, now)) : StreamHeader.of(old);
        Cell changed = stream.withNewGroup().cell(old == null ? Cell.NEVER : old.expiryMicros());
        StreamRows rows = new StreamRows(keys, key, changed);
        if (old != null && StreamGroup.find(rows, name) != null) {
            throw new RefusedWrite("BUSYGROUP Consumer Group name already exists")
                    .formerly("BUSYGROUP the stream has a consumer group of this name");
        }
        StreamGroup.created(rows, name, stream.groups(), first, read).save();
        if (old == null) {
            keys.put(key, changed);
        } else {
            keys.putUnnoticed(key, changed);
        }
        return Reply.OK;
    }

    private long removeConsumer(Bytes key, Cell cell, StreamGroup group, Bytes name) {
        StreamConsumer consumer = group.consumer(name);
        if (consumer == null) {
            return 0;
        }
        long pending = consumer.pending;
        new Elements(keys).checkMoved(pending);
        List<StreamId> ids = new ArrayList<>();
        group.visitPendingOf(consumer.number, StreamId.ZERO, StreamId.LAST, ids::add);
        ids.forEach(group::release);
        group.remove(consumer);
        group.save();
        keys.putUnnoticed(key, cell);
        return pending;
    }

    /// `XACK key group id …`.
    Reply acknowledge(Words words, long now) {
        Bytes key = words.next();
        Bytes name = words.next();
        List<StreamId> ids = words.rest().stream().map(id -> StreamId.parse(id, 0)).toList();
        if (ids.isEmpty()) {
            throw Words.syntax();
        }
        Cell cell = find(key, now);
        StreamGroup group =
                cell == null ? null : StreamGroup.find(new StreamRows(keys, key, cell), name);
        if (group == null) {
            return ZERO;
        }
        long released = 0;
        for (StreamId id : ids) {
            released += group.release(id) ? 1 : 0;
        }
        if (released > 0) {
            group.save();
        }
        return new Reply.Int(released);
    }

    /// One stream of an `XREADGROUP`.
    ///
    /// @param after null for entries that no consumer has received
    private record Source(
            Bytes key, Cell cell, StreamGroup group, @Nullable StreamId after, List<Reply> found) {}

    /// An entry that a consumer receives.
    private record Delivery(Source source, StreamId id) {}

    /// `XREADGROUP`, without waiting.
    Reply read(StreamReading reading, long now) {
        Bytes name = reading.consumer();
        if (name == null) {
            throw Words.syntax();
        }
        List<Source> sources = sources(reading, now);
        List<Delivery> deliveries = new ArrayList<>();
        StreamEntries room = new StreamEntries(keys.semantics());
        long nowMillis = TimeUnit.MICROSECONDS.toMillis(now);
        for (Source source : sources) {
            if (source.after() == null) {
                readNew(source, reading.count(), room, deliveries);
            } else {
                StreamConsumer consumer = source.group().consumer(name, nowMillis);
                readPending(source, consumer, reading.count(), room, deliveries);
            }
        }
        for (Delivery one : deliveries) {
            StreamGroup group = one.source().group();
            StreamConsumer consumer = group.consumer(name, nowMillis);
            consumer.activeMillis = nowMillis;
            if (one.source().after() != null || !reading.isNotPending()) {
                // a key may be named twice
                StreamGroup.Pending before =
                        one.source().after() == null ? null : group.pending(one.id());
                long count = before == null ? 1 : before.deliveries() + 1;
                group.assign(one.id(), consumer, nowMillis, count);
            }
        }
        List<Reply> found = new ArrayList<>();
        for (Source source : sources) {
            if (source.after() != null || !source.found().isEmpty()) {
                source.group().save();
                if (source.group().hasNewConsumer()) {
                    keys.putUnnoticed(source.key(), source.cell());
                }
                found.add(new Reply.Bulk(source.key()));
                found.add(new Reply.Sequence(source.found()));
            }
        }
        return found.isEmpty() ? new Reply.NoSequence() : new Reply.Keyed(found);
    }

    private List<Source> sources(StreamReading reading, long now) {
        List<Source> sources = new ArrayList<>();
        // a key may be named twice
        Map<Bytes, StreamGroup> groups = new HashMap<>();
        for (int i = 0; i < reading.keys().size(); i++) {
            Bytes key = reading.keys().get(i);
            Bytes id = reading.ids().get(i);
            Cell cell = find(key, now);
            if (id.equals(StreamReading.LAST)) {
                throw new RefusedWrite(
                                "ERR The $ ID is meaningless in the context of XREADGROUP: you want"
                                    + " to read the history of this consumer by specifying a proper"
                                    + " ID, or use the > ID to get new messages. The $ ID would"
                                    + " just return an empty result set.")
                        .formerly(
                                "ERR XREADGROUP has no ID $: use > for new entries, or an ID for"
                                        + " pending ones");
            }
            StreamId after = id.equals(StreamReading.NEW) ? null : StreamId.parse(id, 0);
            Bytes name = reading.group() == null ? Bytes.EMPTY : reading.group();
            StreamGroup group = groups.get(key);
            if (group == null || cell == null) {
                group = require(keys, key, cell, name, GroupUse.READ);
                groups.put(key, group);
            }
            if (cell != null) {
                sources.add(new Source(key, cell, group, after, new ArrayList<>()));
            }
        }
        return sources;
    }

    /// Reads entries that no consumer has received. Changes the group in memory only.
    private void readNew(Source source, long count, StreamEntries room, List<Delivery> deliveries) {
        StreamGroup group = source.group();
        StreamHeader stream = StreamHeader.of(source.cell());
        if (stream.entries() == 0 || !stream.last().isAfter(group.last)) {
            return;
        }
        StreamId next = group.last.next();
        new StreamRows(keys, source.key(), source.cell())
                .visitEntries(
                        next.isAfter(stream.first()) ? next : stream.first(),
                        stream.last(),
                        (id, content) -> {
                            if (!room.hasRoom(content)) {
                                return false; // the consumer asks for more
                            }
                            source.found().add(StreamEntries.reply(id, content));
                            deliveries.add(new Delivery(source, id));
                            boolean isCounted =
                                    group.read != StreamHeader.UNKNOWN && !stream.hasGapsAfter(id);
                            group.read = isCounted ? group.read + 1 : stream.addedUpTo(id);
                            group.last = id;
                            return source.found().size() != count;
                        });
    }

    /// Reads the consumer's pending entries again.
    private void readPending(
            Source source,
            StreamConsumer consumer,
            long count,
            StreamEntries room,
            List<Delivery> deliveries) {
        StreamId after = source.after();
        if (after == null || after.equals(StreamId.LAST)) {
            return;
        }
        StreamRows rows = new StreamRows(keys, source.key(), source.cell());
        source.group()
                .visitPendingOf(
                        consumer.number,
                        after.next(),
                        StreamId.LAST,
                        id -> {
                            Bytes content = rows.get(StreamRows.entry(id));
                            if (!room.hasRoom(content == null ? StreamEntries.NONE : content)) {
                                return false;
                            }
                            if (content == null) {
                                // deleted meanwhile
                                source.found().add(Reply.list(id.reply(), new Reply.NoSequence()));
                            } else {
                                source.found().add(StreamEntries.reply(id, content));
                                deliveries.add(new Delivery(source, id));
                            }
                            return source.found().size() != count;
                        });
    }

    /// Answers a key with new entries, or one without the group, so that the command fails.
    ///
    /// @throws NotYet if there is none
    Reply await(StreamReading reading, long now) {
        for (int i = 0; i < reading.keys().size(); i++) {
            Bytes key = reading.keys().get(i);
            Cell cell = keys.live(key, now);
            boolean isStream = cell != null && cell.kind() == Cell.STREAM;
            Bytes name = reading.group();
            StreamGroup group =
                    isStream && cell != null && name != null
                            ? StreamGroup.find(new StreamRows(keys, key, cell), name)
                            : null;
            if (group == null || cell == null) {
                return new Reply.Bulk(key);
            }
            StreamHeader stream = StreamHeader.of(cell);
            if (stream.entries() > 0 && hasEntryAfter(key, cell, stream, group.last)) {
                return new Reply.Bulk(key);
            }
        }
        throw new NotYet();
    }

    /// The last id may be that of a deleted entry.
    private boolean hasEntryAfter(Bytes key, Cell cell, StreamHeader stream, StreamId after) {
        boolean[] isFound = {false};
        if (stream.last().isAfter(after)) {
            StreamId next = after.next();
            new StreamRows(keys, key, cell)
                    .visitEntries(
                            next.isAfter(stream.first()) ? next : stream.first(),
                            stream.last(),
                            (_, _) -> {
                                isFound[0] = true;
                                return false;
                            });
        }
        return isFound[0];
    }
}
