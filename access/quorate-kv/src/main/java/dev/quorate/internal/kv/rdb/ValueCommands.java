package dev.quorate.internal.kv.rdb;

import dev.quorate.internal.kv.rdb.RdbValue.Consumer;
import dev.quorate.internal.kv.rdb.RdbValue.Entries;
import dev.quorate.internal.kv.rdb.RdbValue.Entry;
import dev.quorate.internal.kv.rdb.RdbValue.EntryId;
import dev.quorate.internal.kv.rdb.RdbValue.Group;
import dev.quorate.internal.kv.rdb.RdbValue.Pending;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Function;

/// The commands that create a value under a key that does not exist. A large collection takes
/// several, each of which is small enough not to hold up its group.
public final class ValueCommands {
    private static final int PIECE_ELEMENTS_MAX = 1_000;
    private static final int PIECE_BYTES = 256 * 1024;
    private static final EntryId GREATEST_ID = new EntryId(-1, -1);

    private final Bytes key;
    private final List<List<Bytes>> commands = new ArrayList<>();

    private ValueCommands(Bytes key) {
        this.key = key;
    }

    /// The commands, to be executed in this order.
    ///
    /// @throws IllegalArgumentException if the value is [RdbValue.Unsupported]
    public static List<List<Bytes>> creating(Bytes key, RdbValue value) {
        ValueCommands all = new ValueCommands(key);
        switch (value) {
            case RdbValue.Text(Bytes content) -> all.commands.add(words("set", key, content));
            case RdbValue.Items list -> all.addPieces("rpush", list.items(), List::of);
            case RdbValue.Members set -> all.addPieces("sadd", set.members(), List::of);
            case RdbValue.Fields hash ->
                    all.addPieces("hset", hash.fields(), one -> List.of(one.name(), one.value()));
            case RdbValue.Scores sorted ->
                    all.addPieces(
                            "zadd", sorted.members(), one -> words(one.scoreText(), one.member()));
            case Entries stream -> all.addStream(stream);
            case RdbValue.Unsupported(String type) ->
                    throw new IllegalArgumentException("no command creates a " + type);
        }
        return all.commands;
    }

    /// A command that can be extended. Each word is [Bytes], or stands for its text.
    public static List<Bytes> words(Object... words) {
        List<Bytes> command = new ArrayList<>(words.length);
        for (Object word : words) {
            command.add(word instanceof Bytes bytes ? bytes : Bytes.utf8(word.toString()));
        }
        return command;
    }

    /// The total length of words.
    public static long lengthOf(List<Bytes> words) {
        long length = 0;
        for (Bytes word : words) {
            length += word.length();
        }
        return length;
    }

    private <T> void addPieces(String name, List<T> elements, Function<T, List<Bytes>> arguments) {
        int count = 0;
        long bytes = 0;
        for (T element : elements) {
            List<Bytes> words = arguments.apply(element);
            bytes += lengthOf(words);
            if (count == 0 || count == PIECE_ELEMENTS_MAX || bytes > PIECE_BYTES) {
                commands.add(words(name, key));
                count = 0;
                bytes = lengthOf(words);
            }
            commands.getLast().addAll(words);
            count++;
        }
    }

    /// `XCLAIM` makes only existing entries pending. So a pending entry whose content was deleted
    /// gets a placeholder, which is removed after the claim.
    private void addStream(Entries stream) {
        NavigableSet<EntryId> placeholders = new TreeSet<>();
        for (Group group : stream.groups()) {
            for (Consumer consumer : group.consumers()) {
                consumer.pending().forEach(pending -> placeholders.add(pending.id()));
            }
        }
        stream.entries().forEach(entry -> placeholders.remove(entry.id()));
        addEntries(stream.entries(), new TreeSet<>(placeholders));
        stream.groups().forEach(this::addGroup);
        // XDEL raises the greatest deleted ID, which cannot be reset to zero; trimming does not
        NavigableSet<EntryId> trimmed =
                stream.entries().isEmpty()
                        ? placeholders
                        : placeholders.headSet(stream.entries().getFirst().id(), false);
        List<EntryId> deleted = placeholders.stream().filter(id -> !trimmed.contains(id)).toList();
        addPieces("xdel", deleted, id -> words(id));
        for (int left = trimmed.size(); left > 0; ) {
            left = Math.max(0, left - PIECE_ELEMENTS_MAX);
            commands.add(words("xtrim", key, "maxlen", stream.entries().size() + left));
        }
        // XSETID refuses a last ID below the greatest deleted one, unless they come separately
        boolean isLowered = stream.last().compareTo(stream.maxDeleted()) < 0;
        List<Bytes> counters = words("xsetid", key, isLowered ? GREATEST_ID : stream.last());
        counters.addAll(
                words("entriesadded", stream.addedCount(), "maxdeletedid", stream.maxDeleted()));
        commands.add(counters);
        if (isLowered) {
            commands.add(words("xsetid", key, stream.last()));
        }
    }

    private void addEntries(List<Entry> entries, NavigableSet<EntryId> placeholders) {
        if (entries.isEmpty() && placeholders.isEmpty()) {
            commands.add(words("xadd", key, "maxlen", 0, "0-1", "", ""));
        }
        for (Entry entry : entries) {
            while (!placeholders.isEmpty() && placeholders.first().compareTo(entry.id()) < 0) {
                commands.add(words("xadd", key, placeholders.removeFirst(), "", ""));
            }
            commands.add(words("xadd", key, entry.id()));
            commands.getLast().addAll(entry.content());
        }
        placeholders.forEach(id -> commands.add(words("xadd", key, id, "", "")));
    }

    private void addGroup(Group group) {
        commands.add(words("xgroup", "create", key, group.name(), group.delivered()));
        if (group.readCount() >= 0) {
            commands.getLast().addAll(words("entriesread", group.readCount()));
        }
        for (Consumer consumer : group.consumers()) {
            commands.add(words("xgroup", "createconsumer", key, group.name(), consumer.name()));
            List<Pending> pending = consumer.pending();
            for (int next = 0; next < pending.size(); ) {
                Pending first = pending.get(next);
                List<Bytes> claim = words("xclaim", key, group.name(), consumer.name(), 0);
                int end = Math.min(pending.size(), next + PIECE_ELEMENTS_MAX);
                while (next < end && isSameDelivery(first, pending.get(next))) {
                    claim.add(Bytes.utf8(pending.get(next++).id().toString()));
                }
                claim.addAll(words("time", first.deliveredMillis()));
                claim.addAll(words("retrycount", first.deliveryCount(), "force", "justid"));
                commands.add(claim);
            }
        }
    }

    private static boolean isSameDelivery(Pending one, Pending other) {
        return one.deliveredMillis() == other.deliveredMillis()
                && one.deliveryCount() == other.deliveryCount();
    }
}
