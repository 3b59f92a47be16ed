package dev.quorate.kv.command;

import dev.quorate.internal.rows.keyspace.KeyNamespace;
import dev.quorate.types.Bytes;

/// One of the 16 databases. They share the store: the keys of all but database 0 are stored with a
/// prefix, which requests get on their way in and replies lose on their way out.
public record Database(int number) {
    /// The number of databases.
    public static final int COUNT = KeyNamespace.COUNT;

    /// The database of new connections, and the only one of cluster clients.
    public static final Database FIRST = new Database(0);

    /// The end of the stored keys of databases 1 to 15, which are adjacent.
    public static final Bytes OTHERS_END = Bytes.utf8(KeyNamespace.MARK + (char) ('0' + COUNT));

    private static final int PREFIX_BYTES = KeyNamespace.MARK.length() + 1;

    public Database {
        if (number < 0 || number >= COUNT) {
            throw new IllegalArgumentException("database " + number);
        }
    }

    /// The database of a stored key.
    public static Database of(Bytes stored) {
        int number = KeyNamespace.of(stored);
        return number == 0 ? FIRST : new Database(number);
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
        stored[KeyNamespace.MARK.length()] = (byte) ('0' + number);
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
}
