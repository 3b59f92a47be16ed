package dev.quorate.app.redisdata;

import static dev.quorate.internal.kv.rdb.ValueCommands.words;

import dev.quorate.internal.kv.rdb.RdbKey;
import dev.quorate.internal.kv.rdb.RdbValue;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Reads whole keys with ordinary commands: the next page of all keys together.
final class KeyReader {
    private static final int PAGE_ELEMENTS = 1_000;
    private static final int TRANSACTION_READS = 250;
    private static final long MISSING = -2;

    private KeyReader() {}

    /// A key that is being read.
    private static final class Reading {
        private final Bytes name;
        private final PagedValue pages;
        private final long expiryMillis;
        private int count = PAGE_ELEMENTS;

        Reading(Bytes name, PagedValue pages, long expiryMillis) {
            this.name = name;
            this.pages = pages;
            this.expiryMillis = expiryMillis;
        }
    }

    /// The names of all keys in a database, each once.
    static Set<Bytes> names(RetryingClient client, int database) {
        Set<Bytes> names = new LinkedHashSet<>();
        String cursor = "0";
        do {
            List<Reply> page =
                    Replies.items(client.call(database, "scan", cursor, "count", PAGE_ELEMENTS));
            cursor = Replies.text(page.getFirst());
            names.addAll(Replies.strings(page.getLast()));
        } while (!cursor.equals("0"));
        return names;
    }

    /// Reads the keys that exist. A value that cannot be read is [RdbValue.Unsupported].
    static Map<Bytes, RdbKey> read(RetryingClient client, int database, List<Bytes> names) {
        List<Reply> types = together(client, database, "type", names);
        return read(client, database, names, types.stream().map(Replies::text).toList());
    }

    /// Reads existing keys whose types are known.
    static Map<Bytes, RdbKey> read(
            RetryingClient client, int database, List<Bytes> names, List<String> types) {
        Map<Bytes, RdbKey> keys = new HashMap<>();
        List<Reply> expiries = together(client, database, "pexpiretime", names);
        List<Reading> open = new ArrayList<>();
        for (int i = 0; i < names.size(); i++) {
            Bytes name = names.get(i);
            if (expiries.get(i) instanceof Reply.AnyError) {
                continue; // the server refuses this name
            }
            long expiryMillis = Replies.number(expiries.get(i));
            PagedValue pages = PagedValue.of(types.get(i), name);
            if (expiryMillis == MISSING || types.get(i).equals("none")) {
                continue;
            }
            if (pages == null) {
                RdbValue other = new RdbValue.Unsupported("value of the type " + types.get(i));
                keys.put(name, new RdbKey(database, name, expiryMillis, other));
            } else {
                open.add(new Reading(name, pages, expiryMillis));
            }
        }
        while (!open.isEmpty()) {
            open = readPages(client, database, open, keys);
        }
        return keys;
    }

    static List<Reply> each(
            RetryingClient client, int database, String command, List<Bytes> names) {
        return client.each(database, names.stream().map(name -> words(command, name)).toList());
    }

    private static List<Reply> together(
            RetryingClient client, int database, String command, List<Bytes> names) {
        return together(
                client, database, names, names.stream().map(name -> words(command, name)).toList());
    }

    /// The replies to one read of each key. Reads are sent in `MULTI`: in a pipeline, a node
    /// reserves the largest possible reply for each, and so runs only few at a time.
    private static List<Reply> together(
            RetryingClient client, int database, List<Bytes> names, List<List<Bytes>> reads) {
        List<Reply> replies = new ArrayList<>(reads.size());
        for (int from = 0; from < reads.size(); from += TRANSACTION_READS) {
            int to = Math.min(reads.size(), from + TRANSACTION_READS);
            List<List<Bytes>> some = reads.subList(from, to);
            // within one slot, `MULTI` would write to the log
            boolean spansSlots =
                    names.subList(from, to).stream()
                                    .map(name -> KeySlot.of(name.toByteArray()))
                                    .distinct()
                                    .count()
                            > 1;
            List<Reply> executed = spansSlots ? transact(client, database, some) : null;
            replies.addAll(executed == null ? client.each(database, some) : executed);
        }
        return replies;
    }

    /// Null if the transaction is refused, as when its reply is too large.
    private static @Nullable List<Reply> transact(
            RetryingClient client, int database, List<List<Bytes>> reads) {
        List<List<Bytes>> commands = new ArrayList<>(reads);
        commands.addFirst(KeyWriter.MULTI);
        commands.add(words("exec"));
        Reply reply = client.run(database, List.of(commands)).getFirst().getLast();
        return reply instanceof Reply.Sequence(List<Reply> items) ? items : null;
    }

    /// Returns the keys that have more pages.
    private static List<Reading> readPages(
            RetryingClient client, int database, List<Reading> open, Map<Bytes, RdbKey> keys) {
        List<Reply> replies =
                together(
                        client,
                        database,
                        open.stream().map(one -> one.name).toList(),
                        open.stream().map(one -> one.pages.request(one.count)).toList());
        List<Reading> incomplete = new ArrayList<>();
        for (int i = 0; i < open.size(); i++) {
            Reading one = open.get(i);
            Reply reply = replies.get(i);
            RdbValue value = null;
            if (reply instanceof Reply.AnyError error) {
                if (one.count > 1 && Replies.code(error).equals("ERR")) {
                    one.count = Math.max(1, one.count / 10); // the reply may have been too large
                    incomplete.add(one);
                } else {
                    value = unreadable(error);
                }
            } else if (one.pages.accept(reply, one.count)) {
                value = one.pages.value();
            } else {
                incomplete.add(one);
            }
            if (value != null) {
                keys.put(one.name, new RdbKey(database, one.name, one.expiryMillis, value));
            }
        }
        return incomplete;
    }

    private static @Nullable RdbValue unreadable(Reply.AnyError error) {
        return error.text().equals("ERR no such key")
                ? null
                : new RdbValue.Unsupported("value that cannot be read (" + error.text() + ")");
    }
}
