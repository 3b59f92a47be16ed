package dev.quorate.kv.request;

import dev.quorate.kv.command.Decimal;
import dev.quorate.kv.command.Reply;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// One of the 16 databases. They share the store: the keys of all but database 0 are stored with a
/// prefix, which requests get on their way in and replies lose on their way out.
public record Database(int number) {
    /// The number of databases.
    public static final int COUNT = 16;

    /// The database of new connections, and the only one of cluster clients.
    public static final Database FIRST = new Database(0);

    /// ASCII without the special characters of patterns and hash tags; a digit follows.
    private static final String MARK = "\177quorate.db\177";

    /// The end of the stored keys of databases 1 to 15, which are adjacent.
    public static final Bytes OTHERS_END = Bytes.utf8(MARK + (char) ('0' + COUNT));

    private static final int PREFIX_BYTES = MARK.length() + 1;

    /// Commands whose reply begins with the name of a key.
    private static final Set<String> NAMING =
            Set.of("blpop", "brpop", "bzpopmin", "bzpopmax", "lmpop", "blmpop", "zmpop", "bzmpop");

    public Database {
        if (number < 0 || number >= COUNT) {
            throw new IllegalArgumentException("database " + number);
        }
    }

    /// Parses the argument of `SELECT`, `MOVE` or `COPY`.
    public static Database parse(Bytes word) throws RefusedException {
        long number = Decimal.parse(word).orElseThrow(RefusedException::notAnInteger);
        if (number < 0 || number >= COUNT) {
            throw RefusedException.because("ERR DB index is out of range");
        }
        return new Database((int) number);
    }

    /// The database of a stored key.
    public static Database of(Bytes stored) {
        if (stored.length() < PREFIX_BYTES) {
            return FIRST;
        }
        for (int i = 0; i < MARK.length(); i++) {
            if (stored.at(i) != MARK.charAt(i)) {
                return FIRST;
            }
        }
        int number = stored.at(MARK.length()) - '0';
        return number > 0 && number < COUNT ? new Database(number) : FIRST;
    }

    /// Whether this is database 0.
    public boolean isFirst() {
        return number == 0;
    }

    /// The name under which a key of this database is stored.
    public Bytes stored(Bytes key) {
        if (isFirst()) {
            return key;
        }
        byte[] stored = new byte[PREFIX_BYTES + key.length()];
        OTHERS_END.copyTo(stored, 0);
        stored[MARK.length()] = (byte) ('0' + number);
        key.copyTo(stored, PREFIX_BYTES);
        return Bytes.wrap(stored);
    }

    /// The name that clients use for a stored key.
    public static Bytes named(Bytes stored) {
        return of(stored).isFirst()
                ? stored
                : Bytes.read(
                        stored.asBuffer().position(PREFIX_BYTES), stored.length() - PREFIX_BYTES);
    }

    /// A request with the stored names of its keys.
    ///
    /// @throws RefusedException if a key of database 0 looks like one of another database
    public List<Bytes> qualify(CommandSpec spec, List<Bytes> request) throws RefusedException {
        if (!spec.hasKeys() || spec.group() == CommandGroup.PUBSUB) {
            return request;
        }
        if (isFirst() && hasPrefix(request) && hasPrefix(spec.keys(request))) {
            throw RefusedException.because(
                    "ERR keys that begin with \"\\x7fquorate.db\\x7f\" are reserved for databases 1"
                            + " to 15");
        }
        return isFirst() ? request : spec.keySpec().renamed(request, this::stored);
    }

    private static boolean hasPrefix(List<Bytes> words) {
        for (Bytes word : words) {
            if (!of(word).isFirst()) {
                return true;
            }
        }
        return false;
    }

    /// A reply with the names of keys as the client has sent them.
    public Reply unqualify(CommandSpec spec, Reply reply) {
        if (isFirst()) {
            return reply;
        }
        return switch (reply) {
            case Reply.Failure(String text) ->
                    new Reply.Failure(text.replace(stored(Bytes.EMPTY).toUtf8(), ""));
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
                named.set(i, new Reply.Bulk(named(key)));
            }
        }
        return named;
    }
}
