package dev.quorate.internal.kv.state;

import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.command.KvWrite.Step;
import dev.quorate.internal.kv.command.KvWrite.Watched;
import dev.quorate.internal.kv.type.Elements;
import dev.quorate.internal.kv.type.Refusals;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.rows.keyspace.Cell;
import dev.quorate.internal.rows.keyspace.Keyspace;
import dev.quorate.internal.rows.keyspace.LimitExceeded;
import dev.quorate.internal.types.Checksums;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesWriter;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Executes several commands as one: their entry is applied whole or not at all.
final class Transactions {
    private static final int FIELDS_MAX = 100_000;

    private final Keyspace keys;

    Transactions(Keyspace keys) {
        this.keys = keys;
    }

    /// Executes a command of a transaction.
    interface Steps {
        Reply execute(Step step);
    }

    Reply execute(KvWrite.Transaction transaction, Steps steps, long stampMicros) {
        for (Watched watched : transaction.watched()) {
            boolean isVersion =
                    watched.fingerprint().length() == Long.BYTES && watched.keys().size() == 1;
            Bytes now =
                    isVersion
                            ? version(watched.keys().getFirst(), stampMicros)
                            : fingerprint(watched.keys(), stampMicros);
            if (now == null || !now.equals(watched.fingerprint())) {
                return new Reply.NoSequence();
            }
        }
        List<Reply> answers = new ArrayList<>();
        long bytes = 0;
        for (Step step : transaction.steps()) {
            Reply answer = steps.execute(step);
            bytes += Reply.sizeBytes(answer);
            answers.add(
                    bytes <= keys.semantics().replyBytesMax()
                            ? answer
                            : Refusals.reply(
                                    keys.semantics(),
                                    LimitExceeded.ofReply(keys.semantics().replyBytesMax())));
        }
        return new Reply.Sequence(answers);
    }

    /// The reply to `WATCH`. A key whose version is not kept gets one that never matches.
    Reply versions(List<Bytes> watched, long micros) {
        List<Bytes> versions = new ArrayList<>();
        for (Bytes key : watched) {
            versions.add(
                    Objects.requireNonNullElse(
                            version(key, micros), Bytes.wrap(new byte[Long.BYTES])));
        }
        return new Reply.Sequence(Elements.bulks(versions));
    }

    /// Includes whether the key exists, because it may expire before it is swept. Null if its
    /// version is not kept.
    private @Nullable Bytes version(Bytes key, long micros) {
        long version = keys.version(key);
        return version == 0
                ? null
                : new BytesWriter().i64(2 * version + (keys.exists(key, micros) ? 1 : 0)).finish();
    }

    /// A hash value of the state of some keys; null if there are too many fields.
    @Nullable Bytes fingerprint(List<Bytes> watched, long micros) {
        MessageDigest digest = Checksums.newSha256();
        long fields = 0;
        for (Bytes key : watched) {
            Cell cell = keys.live(key, micros);
            add(digest, cell == null ? Bytes.EMPTY : cell.encode());
            // the header of a stream changes with its entries
            if (cell != null && cell.isCollection() && cell.kind() != Cell.STREAM) {
                fields += cell.fields();
                if (fields > FIELDS_MAX) {
                    return null;
                }
                keys.elements()
                        .visitFields(
                                key,
                                cell,
                                Bytes.EMPTY,
                                (name, value) -> {
                                    add(digest, name);
                                    add(digest, value);
                                    return true;
                                });
            }
        }
        return Bytes.wrap(digest.digest());
    }

    private static void add(MessageDigest digest, Bytes part) {
        int length = part.length();
        digest.update(
                new byte[] {
                    (byte) (length >>> 24),
                    (byte) (length >>> 16),
                    (byte) (length >>> 8),
                    (byte) length
                });
        digest.update(part.asBuffer());
    }
}
