package dev.quorate.app.redisdata;

import static dev.quorate.internal.kv.rdb.ValueCommands.words;

import dev.quorate.internal.kv.rdb.RdbKey;
import dev.quorate.internal.kv.rdb.RdbValue;
import dev.quorate.internal.kv.rdb.ValueCommands;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.List;

/// Writes keys so that every attempt replaces the whole key. A repeated attempt therefore adds no
/// element twice.
final class KeyWriter {
    static final List<Bytes> MULTI = List.of(Bytes.utf8("multi"));

    /// Up to this size a key is written in one transaction.
    private static final int ATOMIC_WORDS_MAX = 2_000;

    private static final int ATOMIC_BYTES_MAX = 256 * 1024;

    private KeyWriter() {}

    /// Writes keys of one database. A key that the server refuses is deleted.
    ///
    /// @return the refused keys
    static List<KeyProblem> write(RetryingClient client, List<RdbKey> keys) {
        int database = keys.getFirst().database();
        List<List<Reply>> replies =
                client.run(database, keys.stream().map(KeyWriter::replacing).toList());
        List<KeyProblem> refused = new ArrayList<>();
        for (int i = 0; i < keys.size(); i++) {
            Reply.AnyError error = Replies.firstError(replies.get(i));
            if (error != null) {
                // fails, too, if the name is what the server refuses
                var _ = KeyReader.each(client, database, "del", List.of(keys.get(i).name()));
                refused.add(new KeyProblem(keys.get(i), "is refused: " + error.text()));
            }
        }
        return refused;
    }

    private static List<List<Bytes>> replacing(RdbKey key) {
        List<List<Bytes>> commands = ValueCommands.creating(key.name(), key.value());
        boolean expires = key.expiryMillis() != RdbKey.NEVER;
        if (key.value() instanceof RdbValue.Text) {
            if (expires) {
                commands.getFirst().addAll(words("pxat", key.expiryMillis()));
            }
            return commands;
        }
        commands.addFirst(words("del", key.name()));
        if (expires) {
            // last, or the key could expire between two pieces and be created again
            commands.add(words("pexpireat", key.name(), key.expiryMillis()));
        }
        if (commands.stream().mapToLong(List::size).sum() <= ATOMIC_WORDS_MAX
                && commands.stream().mapToLong(ValueCommands::lengthOf).sum() <= ATOMIC_BYTES_MAX) {
            commands.addFirst(MULTI);
            commands.add(words("exec"));
        }
        return commands;
    }
}
