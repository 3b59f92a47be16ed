package dev.quorate.internal.kv.type;

import static dev.quorate.internal.listener.request.CommandFlag.DENYOOM;
import static dev.quorate.internal.listener.request.CommandFlag.FAST;
import static dev.quorate.internal.types.ClusterVersion.V2;

import dev.quorate.api.NotYet;
import dev.quorate.internal.listener.request.Blocking;
import dev.quorate.internal.listener.request.CommandDefinition;
import dev.quorate.internal.listener.request.CommandFamily;
import dev.quorate.internal.listener.request.CommandGroup;
import dev.quorate.internal.listener.request.CommandSpec;
import dev.quorate.internal.listener.request.KeySpec;
import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.internal.listener.request.ReplySize;
import dev.quorate.internal.listener.request.StreamReading;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.rows.keyspace.Cell;
import dev.quorate.internal.rows.keyspace.KeyEvent;
import dev.quorate.internal.rows.keyspace.Keyspace;
import dev.quorate.internal.rows.keyspace.LimitExceeded;
import dev.quorate.internal.rows.keyspace.RefusedWrite;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Executes commands on streams. Each entry has its own row, named by its id.
public final class Streams {
    private static final CommandFamily<CallHandler<Streams>> STREAM =
            new CommandFamily<>(CommandGroup.STREAM);

    /// The definitions of these commands.
    public static final List<CommandDefinition<CallHandler<Streams>>> COMMANDS =
            List.of(
                    STREAM.write("xack", -4, FAST)
                            .key(1)
                            .since(V2)
                            .doc(
                                    "5.0.0",
                                    "O(N)",
                                    "Acknowledges entries that a consumer has received.")
                            .runs(on -> on.groups.acknowledge(on.words, on.now)),
                    STREAM.write("xadd", -5, DENYOOM, FAST)
                            .key(1)
                            .since(V2)
                            .emits(KeyEvent.XADD)
                            .doc("5.0.0", "O(1)", "Adds an entry to a stream.")
                            .differs(
                                    "`*` is the time of the log entry. The fields and values of an"
                                        + " entry may have 16 MiB together. Trims as XTRIM does."
                                        + " IDs always grow, whatever the clocks of the nodes do.")
                            .runs(Streams::add),
                    STREAM.write("xautoclaim", -6, FAST)
                            .key(1)
                            .reply(ReplySize.MANY_VALUES)
                            .since(V2)
                            .emits(KeyEvent.XGROUP_CREATECONSUMER)
                            .doc(
                                    "6.2.0",
                                    "O(N)",
                                    "Gives a consumer the oldest entries that others have not"
                                            + " acknowledged.")
                            .differs("Without a result it creates no consumer, as in Redis 7.0.")
                            .runs(on -> on.claims.claimOldest(on.words, on.now)),
                    STREAM.write("xclaim", -6, FAST)
                            .key(1)
                            .reply(ReplySize.MANY_VALUES)
                            .since(V2)
                            .emits(KeyEvent.XGROUP_CREATECONSUMER)
                            .doc(
                                    "5.0.0",
                                    "O(N)",
                                    "Gives a consumer entries that others have not acknowledged.")
                            .differs(
                                    "Without a result it creates no consumer, as in Redis 7.0. A"
                                            + " negative RETRYCOUNT is refused.")
                            .runs(on -> on.claims.claim(on.words, on.now)),
                    STREAM.write("xdel", -3, FAST)
                            .key(1)
                            .since(V2)
                            .emits(KeyEvent.XDEL)
                            .doc("5.0.0", "O(N)", "Removes entries of a stream.")
                            .runs(Streams::delete),
                    STREAM.write("xgroup", -4, DENYOOM)
                            .key(2)
                            .subcommands("create createconsumer delconsumer destroy help setid")
                            .since(V2)
                            .emits((request, _) -> groupEvent(request.get(1)))
                            .doc(
                                    "5.0.0",
                                    "O(1)",
                                    "Creates, changes and removes groups of consumers.")
                            .differs(
                                    "DELCONSUMER needs a consumer with at most 400,000 pending"
                                            + " entries.")
                            .runs(on -> on.groups.change(on.words, on.now)),
                    STREAM.read("xinfo", -3)
                            .key(2)
                            .reply(ReplySize.MANY_VALUES)
                            .subcommands("consumers groups help stream")
                            .since(V2)
                            .doc(
                                    "5.0.0",
                                    "O(N)",
                                    "Describes a stream, its groups or their consumers.")
                            .differs("The numbers about a radix tree are estimated.")
                            .runs(on -> on.reports.describe(on.words, on.now, on.clockMillis())),
                    STREAM.read("xlen", 2, FAST)
                            .key(1)
                            .since(V2)
                            .doc("5.0.0", "O(1)", "Returns the number of entries of a stream.")
                            .runs(Streams::length),
                    STREAM.read("xpending", -3)
                            .key(1)
                            .reply(ReplySize.MANY_VALUES)
                            .since(V2)
                            .doc(
                                    "5.0.0",
                                    "O(N)",
                                    "Returns which entries were received and not acknowledged.")
                            .runs(on -> on.claims.pending(on.words, on.now, on.clockMillis())),
                    STREAM.read("xrange", -4)
                            .key(1)
                            .reply(ReplySize.MANY_VALUES)
                            .since(V2)
                            .doc("5.0.0", "O(N)", "Returns entries of a stream by their IDs.")
                            .runs(on -> on.range(/* isBackward= */ false)),
                    STREAM.read("xread", -4)
                            .keys(new KeySpec.AfterStreams(/* hasGroup= */ false))
                            .blocks(Blocking.ON_STREAMS)
                            .reply(ReplySize.MANY_VALUES)
                            .since(V2)
                            .doc(
                                    "5.0.0",
                                    "O(N)",
                                    "Returns the entries of streams after an ID, or waits for"
                                            + " some.")
                            .differs(
                                    "A reply ends after 100,000 entries or 32 MiB, also with a"
                                        + " larger COUNT; the next call continues. With BLOCK it is"
                                        + " served by the leader, also after READONLY.")
                            .runs(on -> on.read(on.reading(/* hasGroup= */ false))),
                    STREAM.write("xreadgroup", -7)
                            .keys(new KeySpec.AfterStreams(/* hasGroup= */ true))
                            .blocks(Blocking.ON_STREAMS)
                            .reply(ReplySize.MANY_VALUES)
                            .since(V2)
                            .emits(KeyEvent.XGROUP_CREATECONSUMER)
                            .doc(
                                    "5.0.0",
                                    "O(N)",
                                    "Returns entries that no other consumer of the group receives,"
                                            + " or waits for some.")
                            .differs(
                                    "A reply ends after 100,000 entries or 32 MiB, also with a"
                                        + " larger COUNT; the next call continues. Without a result"
                                        + " it creates no consumer, as in Redis 7.0. If its key is"
                                        + " deleted or replaced while it waits, it gets NOGROUP or"
                                        + " WRONGTYPE instead of UNBLOCKED. After the greatest"
                                        + " possible ID it returns no entries.")
                            .runs(on -> on.groups.read(on.reading(/* hasGroup= */ true), on.now)),
                    STREAM.read("xrevrange", -4)
                            .key(1)
                            .reply(ReplySize.MANY_VALUES)
                            .since(V2)
                            .doc(
                                    "5.0.0",
                                    "O(N)",
                                    "Returns entries of a stream by their IDs, last ones first.")
                            .runs(on -> on.range(/* isBackward= */ true)),
                    STREAM.write("xsetid", -3, DENYOOM, FAST)
                            .key(1)
                            .since(V2)
                            .emits(KeyEvent.XSETID)
                            .doc("5.0.0", "O(1)", "Sets the last ID of a stream.")
                            .differs(
                                    "Accepts an ID below the greatest deleted one; MAXDELETEDID 0-0"
                                            + " resets that.")
                            .runs(Streams::setId),
                    STREAM.write("xtrim", -4)
                            .key(1)
                            .since(V2)
                            .emits(KeyEvent.XTRIM)
                            .doc("5.0.0", "O(N)", "Removes the oldest entries of a stream.")
                            .differs(
                                    "`~` removes as many as `=` does, up to LIMIT. Fails beyond"
                                            + " 350,000 entries. LIMIT is 10,000 by default.")
                            .runs(Streams::trim));

    private static final Reply ZERO = new Reply.Int(0);

    private final Keyspace keys;
    private final Invocation call;
    private final Words words;
    private final long now;
    private final int valueBytesMax;
    private final Elements elements;
    private final StreamGroups groups;
    private final StreamClaims claims;
    private final StreamReports reports;

    public Streams(Invocation call) {
        this.keys = call.keys();
        this.call = call;
        this.words = call.words();
        this.now = call.now();
        this.valueBytesMax = call.valueBytesMax();
        this.elements = new Elements(keys);
        this.groups = new StreamGroups(keys);
        this.claims = new StreamClaims(keys);
        this.reports = new StreamReports(keys);
    }

    private Reply length() {
        Cell cell = find(words.next());
        return new Reply.Int(cell == null ? 0 : cell.fields());
    }

    private StreamReading reading(boolean hasGroup) throws RefusedException {
        return StreamReading.parse(call.request().words(), hasGroup);
    }

    /// The time for replies about how long ago something was.
    private long clockMillis() {
        return TimeUnit.MICROSECONDS.toMillis(Math.max(now, call.seed()));
    }

    private static KeyEvent groupEvent(Bytes subcommand) {
        return Objects.requireNonNull(KeyEvent.named("xgroup-" + CommandSpec.lower(subcommand)));
    }

    private @Nullable Cell find(Bytes key) {
        return elements.find(key, Cell.STREAM, now);
    }

    /// `XADD key [NOMKSTREAM] [trimming] id field value …`.
    private Reply add() {
        Bytes key = words.next();
        boolean mayCreate = true;
        StreamTrim trim = new StreamTrim(keys.semantics());
        boolean isOption = true;
        while (isOption) {
            if (words.has("nomkstream")) {
                mayCreate = false;
            } else {
                isOption = trim.read(words);
            }
        }
        trim.check();
        Bytes wanted = words.next();
        List<Bytes> content = words.rest();
        if (content.isEmpty() || content.size() % 2 != 0) {
            throw new RefusedWrite("ERR wrong number of arguments for 'xadd' command");
        }
        Bytes row = StreamRows.content(content);
        if (row.length() > valueBytesMax) {
            throw new LimitExceeded("ERR entry exceeds " + valueBytesMax + " bytes");
        }
        Cell old = find(key);
        StreamHeader stream = old == null ? StreamHeader.empty(0) : StreamHeader.of(old);
        StreamId id = newId(wanted, stream.last(), TimeUnit.MICROSECONDS.toMillis(now));
        if (old == null) {
            if (!mayCreate) {
                return Reply.NIL;
            }
            stream = StreamHeader.empty(keys.newStamp(key, now));
        }
        long expiryMicros = old == null ? Cell.NEVER : old.expiryMicros();
        StreamRows rows = new StreamRows(keys, key, stream.cell(expiryMicros));
        StreamTrim.Excess excess = trim.excess(rows, stream, id);
        excess.ids().forEach(removed -> rows.remove(StreamRows.entry(removed)));
        if (!excess.includesNew()) {
            rows.put(StreamRows.entry(id), row);
        }
        int removed = excess.ids().size() + (excess.includesNew() ? 1 : 0);
        StreamHeader changed =
                stream.added(id).holding(stream.entries() + 1 - removed, excess.first());
        keys.put(key, changed.cell(expiryMicros));
        if (removed > 0) {
            // the second event of this command
            keys.emits(KeyEvent.XTRIM);
            keys.put(key, changed.cell(expiryMicros));
        }
        return id.reply();
    }

    /// The name of a new entry: an explicit one, `*`, or `millis-*`.
    private StreamId newId(Bytes wanted, StreamId last, long nowMillis) {
        String text = wanted.toUtf8();
        StreamId id;
        if (text.equals("*")) {
            StreamId now = new StreamId(nowMillis, 0);
            id = now.isAfter(last) ? now : last.next();
        } else if (text.endsWith("-*")) {
            long millis = StreamId.number(text.substring(0, text.length() - 2));
            StreamId start = new StreamId(millis, 0);
            boolean isExhausted =
                    last.sequence() == StreamId.MAX && keys.semantics().checksEdgeArguments();
            id = millis == last.millis() && !isExhausted ? last.next() : start;
        } else {
            id = StreamId.parse(wanted, 0);
            if (id.equals(StreamId.ZERO)) {
                throw new RefusedWrite("ERR The ID specified in XADD must be greater than 0-0");
            }
        }
        if (last.equals(StreamId.LAST)) {
            throw new RefusedWrite(
                            "ERR The stream has exhausted the last possible ID, unable to add more"
                                    + " items")
                    .formerly("ERR the stream has had an entry with the last possible ID");
        }
        if (!id.isAfter(last)) {
            throw new RefusedWrite(
                    "ERR The ID specified in XADD is equal or smaller than the target stream top"
                            + " item");
        }
        return id;
    }

    private Reply trim() {
        Bytes key = words.next();
        StreamTrim trim = new StreamTrim(keys.semantics());
        while (words.hasMore()) {
            if (!trim.read(words)) {
                throw Words.syntax();
            }
        }
        trim.check();
        if (!trim.isWanted()) {
            throw Words.syntax();
        }
        Cell old = find(key);
        if (old == null) {
            return ZERO;
        }
        StreamHeader stream = StreamHeader.of(old);
        StreamRows rows = new StreamRows(keys, key, old);
        StreamTrim.Excess excess = trim.excess(rows, stream, null);
        excess.ids().forEach(removed -> rows.remove(StreamRows.entry(removed)));
        long removed = excess.ids().size();
        if (removed > 0) {
            StreamHeader changed = stream.holding(stream.entries() - removed, excess.first());
            keys.put(key, changed.cell(old.expiryMicros()));
        }
        return new Reply.Int(removed);
    }

    private Reply delete() {
        Bytes key = words.next();
        List<StreamId> wanted =
                words.rest().stream().map(id -> StreamId.parse(id, 0)).distinct().toList();
        Cell old = find(key);
        if (old == null) {
            return ZERO;
        }
        StreamRows rows = new StreamRows(keys, key, old);
        List<StreamId> found =
                wanted.stream()
                        .filter(id -> rows.get(StreamRows.entry(id)) != null)
                        .sorted()
                        .toList();
        if (found.isEmpty()) {
            return ZERO;
        }
        StreamHeader stream = StreamHeader.of(old);
        StreamId first = stream.first();
        if (found.getFirst().equals(first) && found.size() < stream.entries()) {
            first = firstOther(rows, stream, found);
        }
        found.forEach(id -> rows.remove(StreamRows.entry(id)));
        StreamHeader changed =
                stream.deleted(found.getLast()).holding(stream.entries() - found.size(), first);
        keys.put(key, changed.cell(old.expiryMicros()));
        return new Reply.Int(found.size());
    }

    /// The first entry that is not deleted.
    ///
    /// @param deleted in ascending order
    private static StreamId firstOther(
            StreamRows rows, StreamHeader stream, List<StreamId> deleted) {
        StreamId[] first = {stream.first()};
        int[] seen = {0};
        rows.visitEntries(
                stream.first(),
                stream.last(),
                (id, _) -> {
                    first[0] = id;
                    return seen[0] < deleted.size() && deleted.get(seen[0]++).equals(id);
                });
        return first[0];
    }

    /// `XSETID key last [ENTRIESADDED count] [MAXDELETEDID id]`.
    private Reply setId() {
        Bytes key = words.next();
        StreamId last = StreamId.parse(words.next(), 0);
        long added = StreamHeader.UNKNOWN;
        StreamId deleted = null;
        while (words.hasMore()) {
            switch (words.option()) {
                case "entriesadded" ->
                        added = words.integerFrom(0, "ERR entries_added must be positive");
                case "maxdeletedid" -> deleted = StreamId.parse(words.next(), 0);
                default -> throw Words.syntax();
            }
        }
        if (deleted != null && deleted.isAfter(last)) {
            throw new RefusedWrite(
                            "ERR The ID specified in XSETID is smaller than the provided"
                                    + " max_deleted_entry_id")
                    .formerly("ERR the new last ID is smaller than MAXDELETEDID");
        }
        Cell old = find(key);
        if (old == null) {
            return new Reply.Failure("ERR no such key");
        }
        StreamHeader stream = StreamHeader.of(old);
        if (stream.entries() > 0) {
            StreamId[] top = {StreamId.ZERO};
            new StreamRows(keys, key, old)
                    .visitEntriesBack(
                            stream.first(),
                            stream.last(),
                            (id, _) -> {
                                top[0] = id;
                                return false;
                            });
            if (top[0].isAfter(last)) {
                throw new RefusedWrite(
                        "ERR The ID specified in XSETID is smaller than the target stream top"
                                + " item");
            }
            if (added != StreamHeader.UNKNOWN && added < stream.entries()) {
                throw new RefusedWrite(
                                "ERR The entries_added specified in XSETID is smaller than the"
                                        + " target stream length")
                        .formerly("ERR ENTRIESADDED is smaller than the stream's length");
            }
        }
        StreamHeader changed =
                stream.with(
                        last,
                        deleted == null ? stream.deleted() : deleted,
                        added == StreamHeader.UNKNOWN ? stream.added() : added);
        keys.putUnnoticed(key, changed.cell(old.expiryMicros()));
        return Reply.OK;
    }

    private Reply range(boolean isBackward) {
        Bytes key = words.next();
        Bytes one = words.next();
        Bytes other = words.next();
        StreamId first = first(isBackward ? other : one);
        StreamId last = last(isBackward ? one : other);
        long count = 0;
        boolean isNone = false;
        while (words.hasMore()) {
            if (!words.has("count")) {
                throw Words.syntax();
            }
            count = Math.max(0, words.integer());
            isNone = count == 0;
        }
        Cell cell = find(key);
        if (cell == null) {
            return Reply.list();
        }
        if (isNone) {
            return new Reply.NoSequence();
        }
        StreamHeader stream = StreamHeader.of(cell);
        StreamId from = first.isAfter(stream.first()) ? first : stream.first();
        if (stream.entries() == 0 || from.isAfter(last)) {
            return Reply.list();
        }
        StreamRows rows = new StreamRows(keys, key, cell);
        return new Reply.Sequence(
                new StreamEntries(keys.semantics()).range(rows, from, last, count, isBackward));
    }

    /// Start of a range: `-`, `+`, an id, or `(` and an id that does not belong to it.
    static StreamId first(Bytes text) {
        return bound(text, 0);
    }

    /// End of a range, which is inclusive.
    static StreamId last(Bytes text) {
        return bound(text, StreamId.MAX);
    }

    private static StreamId bound(Bytes text, long missing) {
        String all = text.toUtf8();
        if (all.equals("-") || all.equals("+")) {
            return all.equals("-") ? StreamId.ZERO : StreamId.LAST;
        }
        if (!all.startsWith("(")) {
            return StreamId.parse(text, missing);
        }
        StreamId excluded = StreamId.parse(StreamRows.nameAfter(text, 1), missing);
        boolean isStart = missing == 0;
        if (excluded.equals(isStart ? StreamId.LAST : StreamId.ZERO)) {
            throw new RefusedWrite(
                            "ERR invalid " + (isStart ? "start" : "end") + " ID for the interval")
                    .formerly("ERR invalid start or end ID for the interval");
        }
        return isStart ? excluded.next() : excluded.previous();
    }

    /// `XREAD`, without waiting.
    private Reply read(StreamReading reading) {
        List<Reply> found = new ArrayList<>();
        StreamEntries room = new StreamEntries(keys.semantics());
        for (int i = 0; i < reading.keys().size(); i++) {
            Bytes key = reading.keys().get(i);
            Bytes after = reading.ids().get(i);
            Cell cell = find(key);
            if (after.equals(StreamReading.NEW)) {
                throw new RefusedWrite(
                                "ERR The > ID can be specified only when calling XREADGROUP using"
                                        + " the GROUP <group> <consumer> option.")
                        .formerly("ERR the ID > needs XREADGROUP");
            }
            boolean isLast = after.equals(StreamReading.LAST);
            StreamId last = isLast ? StreamId.LAST : StreamId.parse(after, 0);
            if (cell != null && StreamHeader.of(cell).last().isAfter(last)) {
                List<Reply> entries = entriesAfter(key, cell, last, reading.count(), room);
                if (!entries.isEmpty()) {
                    found.add(new Reply.Bulk(key));
                    found.add(new Reply.Sequence(entries));
                }
            }
        }
        return found.isEmpty() ? new Reply.NoSequence() : new Reply.Keyed(found);
    }

    private List<Reply> entriesAfter(
            Bytes key, Cell cell, StreamId after, long count, StreamEntries room) {
        StreamHeader stream = StreamHeader.of(cell);
        List<Reply> entries = new ArrayList<>();
        if (stream.entries() > 0) {
            StreamId from = after.next();
            new StreamRows(keys, key, cell)
                    .visitEntries(
                            from.isAfter(stream.first()) ? from : stream.first(),
                            stream.last(),
                            (id, content) -> {
                                // the client continues after the last one
                                boolean isRead = room.hasRoom(content);
                                if (isRead) {
                                    entries.add(StreamEntries.reply(id, content));
                                }
                                return isRead && entries.size() != count;
                            });
        }
        return entries;
    }

    /// Answers a command that waits: the entries for `XREAD`, and for `XREADGROUP` a key that has
    /// some. Replaces `$` first, because later entries must not be missed.
    ///
    /// @throws NotYet if there are none
    public Reply await(StreamReading reading) {
        if (reading.group() != null) {
            return groups.await(reading, now);
        }
        if (reading.readsAfterLast()) {
            List<Reply> ids = new ArrayList<>();
            for (int i = 0; i < reading.keys().size(); i++) {
                Cell cell = find(reading.keys().get(i));
                StreamId last = cell == null ? StreamId.ZERO : StreamHeader.of(cell).last();
                boolean isLast = reading.ids().get(i).equals(StreamReading.LAST);
                ids.add(isLast ? last.reply() : new Reply.Bulk(reading.ids().get(i)));
            }
            return new Reply.Sequence(ids);
        }
        Reply found = read(reading);
        if (found instanceof Reply.NoSequence) {
            throw new NotYet();
        }
        return found;
    }
}
