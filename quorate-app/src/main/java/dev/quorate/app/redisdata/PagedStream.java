package dev.quorate.app.redisdata;

import static dev.quorate.app.redisdata.Replies.items;
import static dev.quorate.app.redisdata.Replies.number;
import static dev.quorate.app.redisdata.Replies.property;
import static dev.quorate.internal.kv.rdb.ValueCommands.words;

import dev.quorate.internal.kv.rdb.RdbValue;
import dev.quorate.internal.kv.rdb.RdbValue.Consumer;
import dev.quorate.internal.kv.rdb.RdbValue.Entries;
import dev.quorate.internal.kv.rdb.RdbValue.Entry;
import dev.quorate.internal.kv.rdb.RdbValue.EntryId;
import dev.quorate.internal.kv.rdb.RdbValue.Group;
import dev.quorate.internal.kv.rdb.RdbValue.Pending;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.types.Bytes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Reads a stream: `XINFO` gives its counters, its groups and the first pages, then `XRANGE` and
/// `XPENDING` give the rest. The result is a valid stream even if the key changes meanwhile.
final class PagedStream implements PagedValue {
    private final Bytes key;
    private final List<Entry> entries = new ArrayList<>();
    private final Deque<Incomplete> consumers = new ArrayDeque<>();
    private @Nullable Entries stream;
    private boolean lacksEntries;

    /// A consumer with more pending entries.
    ///
    /// @param taken the pending entries of its group so far
    private record Incomplete(Bytes group, Consumer consumer, Set<EntryId> taken, EntryId after) {}

    PagedStream(Bytes key) {
        this.key = key;
    }

    @Override
    public List<Bytes> request(int count) {
        if (stream == null) {
            return words("xinfo", "stream", key, "full", "count", count);
        }
        if (lacksEntries) {
            String start = entries.isEmpty() ? "-" : "(" + entries.getLast().id();
            return words("xrange", key, start, stream.last(), "count", count);
        }
        Incomplete next = consumers.getFirst();
        return words(
                "xpending",
                key,
                next.group(),
                "(" + next.after(),
                "+",
                count,
                next.consumer().name());
    }

    @Override
    public boolean accept(Reply page, int count) {
        if (stream == null) {
            describe(page);
        } else if (lacksEntries) {
            addEntries(page);
            lacksEntries = !items(page).isEmpty() && !entries.getLast().id().equals(stream.last());
        } else {
            addPending(consumers.removeFirst(), items(page));
        }
        return !lacksEntries && consumers.isEmpty();
    }

    private void describe(Reply info) {
        addEntries(property(info, "entries"));
        lacksEntries = entries.size() < number(property(info, "length"));
        List<Group> groups = new ArrayList<>();
        for (Reply group : items(property(info, "groups"))) {
            Bytes name = Replies.bytes(property(group, "name"));
            Set<EntryId> taken = new HashSet<>();
            List<Consumer> members = new ArrayList<>();
            for (Reply consumer : items(property(group, "consumers"))) {
                members.add(consumer(name, consumer, taken));
            }
            long readCount = property(group, "entries-read") instanceof Reply.Int(long n) ? n : -1;
            groups.add(
                    new Group(name, id(property(group, "last-delivered-id")), readCount, members));
        }
        stream =
                new Entries(
                        entries,
                        id(property(info, "last-generated-id")),
                        id(property(info, "max-deleted-entry-id")),
                        number(property(info, "entries-added")),
                        groups);
    }

    private Consumer consumer(Bytes group, Reply info, Set<EntryId> taken) {
        List<Pending> pending = new ArrayList<>();
        for (Reply one : items(property(info, "pending"))) {
            List<Reply> parts = items(one);
            pending.add(new Pending(id(parts.get(0)), number(parts.get(1)), number(parts.get(2))));
            taken.add(pending.getLast().id());
        }
        Consumer consumer =
                new Consumer(
                        Replies.bytes(property(info, "name")),
                        number(property(info, "seen-time")),
                        pending);
        if (pending.size() < number(property(info, "pel-count"))) {
            EntryId after = pending.isEmpty() ? EntryId.ZERO : pending.getLast().id();
            consumers.add(new Incomplete(group, consumer, taken, after));
        }
        return consumer;
    }

    private void addEntries(Reply page) {
        for (Reply entry : items(page)) {
            List<Reply> parts = items(entry);
            entries.add(new Entry(id(parts.getFirst()), Replies.strings(parts.getLast())));
        }
    }

    /// `XPENDING` has idle times, so these delivery times depend on the clock of this machine.
    private void addPending(Incomplete owner, List<Reply> page) {
        long nowMillis = System.currentTimeMillis();
        for (Reply one : page) {
            List<Reply> parts = items(one);
            EntryId id = id(parts.getFirst());
            if (owner.taken().add(id)) {
                owner.consumer()
                        .pending()
                        .add(
                                new Pending(
                                        id,
                                        nowMillis - number(parts.get(2)),
                                        number(parts.get(3))));
            }
        }
        if (!page.isEmpty()) {
            EntryId last = id(items(page.getLast()).getFirst());
            consumers.addFirst(
                    new Incomplete(owner.group(), owner.consumer(), owner.taken(), last));
        }
    }

    private static EntryId id(Reply reply) {
        return EntryId.parse(Replies.text(reply));
    }

    @Override
    public @Nullable RdbValue value() {
        return stream;
    }
}
