package dev.quorate.internal.kv.command;

import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.kv.command.Database;
import dev.quorate.types.MalformedBytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The number of keys in each database, and how many of them expire.
///
/// @param numbers for each database its keys, then an estimate of its expiring keys
public record DatabaseSizes(List<Long> numbers) {
    /// No keys.
    public static final DatabaseSizes NONE =
            new DatabaseSizes(Collections.nCopies(2 * Database.COUNT, 0L));

    public DatabaseSizes {
        numbers = List.copyOf(numbers);
        if (numbers.size() != 2 * Database.COUNT) {
            throw new MalformedBytes(numbers.size() + " sizes of databases");
        }
    }

    /// The sizes in a reply to [dev.quorate.kv.command.KvQuery.Count], or to
    /// [dev.quorate.kv.command.KvQuery.Size], which knows only database 0. Null for an error.
    public static @Nullable DatabaseSizes of(Reply reply) {
        return switch (reply) {
            case Reply.Int(long keys) -> NONE.with(Database.FIRST, keys, 0);
            case Reply.Sequence(List<Reply> items) ->
                    new DatabaseSizes(
                            items.stream().map(item -> ((Reply.Int) item).value()).toList());
            default -> null;
        };
    }

    public Reply toReply() {
        return new Reply.Sequence(numbers.stream().<Reply>map(Reply.Int::new).toList());
    }

    public long keys(Database database) {
        return numbers.get(2 * database.number());
    }

    public long expiring(Database database) {
        return numbers.get(2 * database.number() + 1);
    }

    /// A copy with other numbers for one database.
    public DatabaseSizes with(Database database, long keys, long expiring) {
        List<Long> changed = new ArrayList<>(numbers);
        changed.set(2 * database.number(), keys);
        changed.set(2 * database.number() + 1, expiring);
        return new DatabaseSizes(changed);
    }

    public DatabaseSizes plus(DatabaseSizes other) {
        return new DatabaseSizes(
                IntStream.range(0, numbers.size())
                        .mapToObj(i -> numbers.get(i) + other.numbers.get(i))
                        .toList());
    }
}
