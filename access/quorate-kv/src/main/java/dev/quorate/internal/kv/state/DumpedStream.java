package dev.quorate.internal.kv.state;

import dev.quorate.internal.listener.request.CommandFlag;
import dev.quorate.internal.listener.request.CommandGroup;
import dev.quorate.internal.listener.request.CommandSpec;
import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// A stream as the commands that create it: its entries, then its counters, then its groups with
/// their consumers and pending entries. Each command is stored without the key, which may be
/// another one when the stream is restored.
final class DumpedStream {
    private static final String GREATEST_ID = "18446744073709551615-18446744073709551615";

    private final List<Bytes> commands = new ArrayList<>();

    private DumpedStream() {}

    /// The commands that create a stream.
    ///
    /// @param description answer to `XINFO STREAM key FULL COUNT 0`
    static List<Bytes> commands(Reply description) {
        DumpedStream dump = new DumpedStream();
        List<Reply> entries = items(part(description, "entries"));
        for (Reply entry : entries) {
            List<Bytes> words = words("xadd");
            words.add(text(items(entry).getFirst()));
            items(items(entry).getLast()).forEach(one -> words.add(text(one)));
            dump.add(words);
        }
        if (entries.isEmpty()) {
            // XADD creates the stream, and XSETID then resets its counters
            dump.add(words("xadd", "maxlen", "0", "0-1", "", ""));
        }
        // the last ID may be smaller than that of a deleted entry, but XSETID does not accept both
        List<Bytes> counters = words("xsetid", GREATEST_ID, "entriesadded");
        counters.add(text(part(description, "entries-added")));
        counters.add(Bytes.utf8("maxdeletedid"));
        counters.add(text(part(description, "max-deleted-entry-id")));
        dump.add(counters);
        List<Bytes> last = words("xsetid");
        last.add(text(part(description, "last-generated-id")));
        dump.add(last);
        items(part(description, "groups")).forEach(dump::addGroup);
        return dump.commands;
    }

    private static List<Bytes> words(String... words) {
        List<Bytes> command = new ArrayList<>();
        for (String word : words) {
            command.add(Bytes.utf8(word));
        }
        return command;
    }

    private void add(List<Bytes> words) {
        commands.add(new BytesWriter().list(words).finish());
    }

    private void addGroup(Reply group) {
        Bytes name = text(part(group, "name"));
        List<Bytes> create = words("xgroup", "create");
        create.add(name);
        create.add(text(part(group, "last-delivered-id")));
        if (part(group, "entries-read") instanceof Reply.Int(long read)) {
            create.addAll(words("entriesread", Long.toString(read)));
        }
        add(create);
        for (Reply consumer : items(part(group, "consumers"))) {
            List<Bytes> words = words("xgroup", "createconsumer");
            words.add(name);
            words.add(text(part(consumer, "name")));
            add(words);
            addPending(name, consumer);
        }
    }

    /// Entries that were delivered together are claimed together.
    private void addPending(Bytes group, Reply consumer) {
        List<Bytes> claim = List.of();
        List<Bytes> ids = new ArrayList<>();
        for (Reply pending : items(part(consumer, "pending"))) {
            List<Reply> parts = items(pending);
            List<Bytes> options = words("time");
            options.add(text(parts.get(1)));
            options.addAll(words("retrycount"));
            options.add(text(parts.get(2)));
            if (!options.equals(claim)) {
                addClaim(group, consumer, ids, claim);
                ids.clear();
                claim = options;
            }
            ids.add(text(parts.getFirst()));
        }
        addClaim(group, consumer, ids, claim);
    }

    private void addClaim(Bytes group, Reply consumer, List<Bytes> ids, List<Bytes> options) {
        if (ids.isEmpty()) {
            return;
        }
        List<Bytes> words = words("xclaim");
        words.add(group);
        words.add(text(part(consumer, "name")));
        words.add(Bytes.utf8("0"));
        words.addAll(ids);
        words.addAll(options);
        words.addAll(words("force", "justid"));
        add(words);
    }

    private static List<Reply> items(Reply reply) {
        return switch (reply) {
            case Reply.Sequence(List<Reply> items) -> items;
            case Reply.Dictionary(List<Reply> items) -> items;
            default -> throw new IllegalStateException("not a part of a stream: " + reply);
        };
    }

    private static Reply part(Reply description, String name) {
        List<Reply> parts = items(description);
        for (int i = 0; i + 1 < parts.size(); i += 2) {
            if (text(parts.get(i)).equals(Bytes.utf8(name))) {
                return parts.get(i + 1);
            }
        }
        throw new IllegalStateException("XINFO answers no " + name);
    }

    private static Bytes text(Reply reply) {
        return switch (reply) {
            case Reply.Bulk(Bytes value) -> value;
            case Reply.Int(long number) -> Bytes.utf8(Long.toString(number));
            default -> throw new IllegalStateException("not a word: " + reply);
        };
    }

    /// A command on a stream as it is stored in a dump.
    static Bytes withoutKey(List<Bytes> command) {
        List<Bytes> words = new ArrayList<>(command);
        CommandSpec spec = Objects.requireNonNull(DataRequests.find(words.getFirst()));
        words.remove(spec.keySpec().fixed().first());
        return new BytesWriter().list(words).finish();
    }

    /// Adds the key to commands from a dump.
    ///
    /// @throws RefusedException if one of them does not write a stream
    static List<List<Bytes>> creating(Bytes key, List<Bytes> commands) throws RefusedException {
        if (commands.isEmpty()) {
            throw DumpedValue.badFormat();
        }
        List<List<Bytes>> requests = new ArrayList<>();
        for (Bytes command : commands) {
            List<Bytes> words = new ArrayList<>(decode(command));
            CommandSpec spec = words.isEmpty() ? null : DataRequests.find(words.getFirst());
            if (spec == null
                    || !writesStream(spec)
                    || spec.keySpec().fixed().first() > words.size()) {
                throw DumpedValue.badFormat();
            }
            words.add(spec.keySpec().fixed().first(), key);
            requests.add(words);
        }
        return requests;
    }

    private static boolean writesStream(CommandSpec spec) {
        return spec.group() == CommandGroup.STREAM
                && spec.has(CommandFlag.WRITE)
                && spec.keySpec().fixed().first() > 0;
    }

    private static List<Bytes> decode(Bytes command) throws RefusedException {
        try {
            BytesReader in = new BytesReader(command);
            List<Bytes> words = in.list();
            in.end();
            return words;
        } catch (IllegalArgumentException _) {
            throw DumpedValue.badFormat();
        }
    }
}
