package dev.quorate.app.redisdata;

import static dev.quorate.internal.kv.rdb.ValueCommands.words;

import dev.quorate.internal.kv.rdb.RdbValue;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Collects a value from the replies to reads of limited size.
interface PagedValue {
    /// The command that reads the next page of about `count` elements.
    List<Bytes> request(int count);

    /// Takes the reply to [#request], and returns whether the value is complete.
    boolean accept(Reply page, int count);

    /// The complete value; null if the key does not exist.
    @Nullable RdbValue value();

    /// Starts to read a key.
    ///
    /// @param type the reply to `TYPE`
    /// @return null for other types than those of [RdbValue]
    static @Nullable PagedValue of(String type, Bytes key) {
        return switch (type) {
            case "string" -> new Text(key);
            case "list" -> new Range(key);
            case "set" -> new Scan("sscan", key);
            case "hash" -> new Scan("hscan", key);
            case "zset" -> new Scan("zscan", key);
            case "stream" -> new PagedStream(key);
            default -> null;
        };
    }

    /// A string.
    final class Text implements PagedValue {
        private final Bytes key;
        private @Nullable RdbValue value;

        private Text(Bytes key) {
            this.key = key;
        }

        @Override
        public List<Bytes> request(int count) {
            return words("get", key);
        }

        @Override
        public boolean accept(Reply page, int count) {
            value = page instanceof Reply.Bulk(Bytes content) ? new RdbValue.Text(content) : null;
            return true;
        }

        @Override
        public @Nullable RdbValue value() {
            return value;
        }
    }

    /// A list.
    final class Range implements PagedValue {
        private final Bytes key;
        private final List<Bytes> items = new ArrayList<>();

        private Range(Bytes key) {
            this.key = key;
        }

        @Override
        public List<Bytes> request(int count) {
            return words("lrange", key, items.size(), items.size() + count - 1);
        }

        @Override
        public boolean accept(Reply page, int count) {
            List<Bytes> more = Replies.strings(page);
            items.addAll(more);
            return more.size() < count;
        }

        @Override
        public @Nullable RdbValue value() {
            return items.isEmpty() ? null : new RdbValue.Items(items);
        }
    }

    /// A set, hash or sorted set. A scan may return an element twice.
    final class Scan implements PagedValue {
        private final String command;
        private final Bytes key;
        private final List<Bytes> parts = new ArrayList<>();
        private String cursor = "0";

        private Scan(String command, Bytes key) {
            this.command = command;
            this.key = key;
        }

        @Override
        public List<Bytes> request(int count) {
            return words(command, key, cursor, "count", count);
        }

        @Override
        public boolean accept(Reply page, int count) {
            cursor = Replies.text(Replies.items(page).getFirst());
            parts.addAll(Replies.strings(Replies.items(page).getLast()));
            return cursor.equals("0");
        }

        @Override
        public @Nullable RdbValue value() {
            if (parts.isEmpty()) {
                return null;
            }
            if (command.equals("sscan")) {
                return new RdbValue.Members(List.copyOf(new LinkedHashSet<>(parts)));
            }
            Map<Bytes, Bytes> pairs = new LinkedHashMap<>();
            for (int i = 0; i + 1 < parts.size(); i += 2) {
                pairs.put(parts.get(i), parts.get(i + 1));
            }
            return command.equals("hscan")
                    ? new RdbValue.Fields(
                            pairs.entrySet().stream()
                                    .map(one -> new RdbValue.Field(one.getKey(), one.getValue()))
                                    .toList())
                    : new RdbValue.Scores(
                            pairs.entrySet().stream()
                                    .map(one -> RdbValue.Scored.parse(one.getKey(), one.getValue()))
                                    .toList());
        }
    }
}
