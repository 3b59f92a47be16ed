package dev.quorate.internal.kv.request;

import dev.quorate.internal.listener.request.CommandGroup;
import dev.quorate.internal.listener.request.CommandSpec;
import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.internal.listener.resp.Decimal;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.kv.command.Database;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Translates between the names of keys that clients use and those under which a [Database] stores
/// them.
public final class DatabaseNames {
    /// Commands whose reply begins with the name of a key.
    private static final Set<String> NAMING =
            Set.of("blpop", "brpop", "bzpopmin", "bzpopmax", "lmpop", "blmpop", "zmpop", "bzmpop");

    private DatabaseNames() {}

    /// Parses the argument of `SELECT`, `MOVE` or `COPY`.
    public static Database parse(Bytes word) throws RefusedException {
        long number = Decimal.parse(word).orElseThrow(RefusedException::notAnInteger);
        if (number < 0 || number >= Database.COUNT) {
            throw RefusedException.because("ERR DB index is out of range");
        }
        return new Database((int) number);
    }

    /// A request with the stored names of its keys.
    ///
    /// @throws RefusedException if a key of database 0 looks like one of another database
    public static List<Bytes> qualify(Database database, CommandSpec spec, List<Bytes> request)
            throws RefusedException {
        if (!spec.hasKeys() || spec.group() == CommandGroup.PUBSUB) {
            return request;
        }
        if (database.isFirst() && hasPrefix(request) && hasPrefix(spec.keys(request))) {
            throw reserved();
        }
        return database.isFirst() ? request : spec.keySpec().renamed(request, database::stored);
    }

    /// The stored name that a stored key gets in another database.
    public static Bytes moved(Bytes stored, Database target) throws RefusedException {
        Bytes moved = target.stored(Database.named(stored));
        if (!Database.of(moved).equals(target)) {
            throw reserved();
        }
        return moved;
    }

    private static RefusedException reserved() {
        return RefusedException.because(
                "ERR keys that begin with \"\\x7fquorate.db\\x7f\" are reserved for databases 1 to"
                        + " 15");
    }

    private static boolean hasPrefix(List<Bytes> words) {
        for (Bytes word : words) {
            if (!Database.of(word).isFirst()) {
                return true;
            }
        }
        return false;
    }

    /// A reply with the names of keys as the client has sent them.
    public static Reply unqualify(Database database, CommandSpec spec, Reply reply) {
        if (database.isFirst()) {
            return reply;
        }
        return switch (reply) {
            case Reply.Failure(String text) ->
                    new Reply.Failure(text.replace(database.stored(Bytes.EMPTY).toUtf8(), ""));
            case Reply.Sequence(List<Reply> items) when NAMING.contains(spec.name()) ->
                    new Reply.Sequence(named(items, items.size()));
            case Reply.Keyed(List<Reply> items) when spec.group() == CommandGroup.STREAM ->
                    new Reply.Keyed(named(items, 2));
            default -> reply;
        };
    }

    private static List<Reply> named(List<Reply> items, int step) {
        List<Reply> named = new ArrayList<>(items);
        for (int i = 0; i < named.size(); i += step) {
            if (named.get(i) instanceof Reply.Bulk(Bytes key)) {
                named.set(i, new Reply.Bulk(Database.named(key)));
            }
        }
        return named;
    }
}
