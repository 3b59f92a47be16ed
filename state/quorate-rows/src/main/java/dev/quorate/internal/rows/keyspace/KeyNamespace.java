package dev.quorate.internal.rows.keyspace;

import dev.quorate.types.Bytes;

/// The numbered namespaces of keys, which Redis calls databases. The keys of all but namespace 0
/// are stored with a prefix.
public final class KeyNamespace {
    /// The number of namespaces.
    public static final int COUNT = 16;

    /// ASCII without the special characters of patterns and hash tags; a digit follows.
    public static final String MARK = "\177quorate.db\177";

    private KeyNamespace() {}

    /// The namespace of a stored key.
    public static int of(Bytes stored) {
        if (stored.length() <= MARK.length()) {
            return 0;
        }
        for (int i = 0; i < MARK.length(); i++) {
            if (stored.at(i) != MARK.charAt(i)) {
                return 0;
            }
        }
        int number = stored.at(MARK.length()) - '0';
        return number > 0 && number < COUNT ? number : 0;
    }
}
