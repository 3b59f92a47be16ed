package dev.quorate.internal.kv.rdb;

import com.moilioncircle.redis.replicator.Constants;
import dev.quorate.internal.kv.rdb.RdbException.Reason;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Reads the keys of an RDB file one after another, and verifies its checksum at the end. Holds one
/// value in memory.
public final class RdbReader {
    private static final int HEADER_BYTES = 9;
    private static final int FIRST_VERSION_WITH_CHECKSUM = 5;

    private static final int EARLY_FUNCTION = 246;

    private final RdbInput in;
    private final RdbValueReader values;
    private final int version;
    private final List<String> functionLibraries = new ArrayList<>();
    private final Set<String> modules = new LinkedHashSet<>();
    private final BitSet arrivingSlots = new BitSet();
    private long keyStart;
    private int database;
    private int streamDatabase;
    private boolean isAofBase;
    private boolean hasChecksum;

    /// Reads the header. The caller closes the source.
    ///
    /// @throws RdbException if it is not that of an RDB file
    public RdbReader(InputStream source) throws IOException {
        byte[] header = source.readNBytes(HEADER_BYTES);
        this.version = version(new String(header, StandardCharsets.ISO_8859_1));
        this.in =
                new RdbInput(
                        new SequenceInputStream(new ByteArrayInputStream(header), source),
                        Long.MAX_VALUE);
        this.values = new RdbValueReader(in, version);
        in.readBytes(HEADER_BYTES); // the checksum covers it
    }

    private static int version(String header) throws RdbException {
        if (header.matches("REDIS[0-9]{4}|VALKEY[0-9]{3}")) {
            return Integer.parseInt(header.replaceAll("[A-Z]", ""));
        }
        if ("REDIS".startsWith(header) || header.matches("REDIS[0-9]{0,3}")) {
            throw new RdbException(
                    Reason.TRUNCATED, "is truncated: it has only " + header.length() + " bytes");
        }
        if (header.matches("(?s)(\\*[0-9]+\r\n|#TS:|file ).*")) {
            throw new RdbException(Reason.UNSUPPORTED, "is part of an append-only file (AOF)");
        }
        throw new RdbException(Reason.UNSUPPORTED, "is not an RDB file");
    }

    /// The next key; null after the last one, if the whole file is intact. An invalid value whose
    /// end is known is [RdbValue.Unsupported].
    ///
    /// @throws RdbException if the file is truncated or damaged
    public @Nullable RdbKey next() throws IOException {
        return in.checked(this::readKey).orElse(null);
    }

    private Optional<RdbKey> readKey() throws IOException {
        long expiryMillis = RdbKey.NEVER;
        keyStart = in.position();
        while (true) {
            int code = in.read();
            switch (code) {
                case Constants.RDB_OPCODE_EOF -> {
                    readEnd();
                    return Optional.empty();
                }
                case Constants.RDB_OPCODE_SELECTDB ->
                        database = (int) Math.min(in.count(), Integer.MAX_VALUE);
                case Constants.RDB_OPCODE_EXPIRETIME -> expiryMillis = 1000 * in.readUInt(4);
                case Constants.RDB_OPCODE_EXPIRETIME_MS ->
                        expiryMillis = Math.max(0, in.readLong(8));
                case Constants.RDB_OPCODE_AUX -> readProperty();
                case Constants.RDB_OPCODE_MODULE_AUX -> modules.add(values.skipModuleData());
                case Constants.RDB_OPCODE_FUNCTION2 ->
                        functionLibraries.add(in.string().toUtf8().lines().findFirst().orElse(""));
                case EARLY_FUNCTION -> readEarlyFunction();
                case RdbValueReader.KEY_METADATA -> {
                    if (version >= RdbValueReader.FIRST_VALKEY_VERSION) {
                        readSlotImport(); // Valkey's use of this code
                    } else {
                        values.skipKeyMetadata();
                        modules.add("metadata of keys");
                    }
                }
                // hints for eviction and for the size of tables
                case Constants.RDB_OPCODE_FREQ -> in.readBytes(1);
                case Constants.RDB_OPCODE_IDLE -> skipNumbers(1);
                case Constants.RDB_OPCODE_RESIZEDB -> skipNumbers(2);
                case Constants.RDB_OPCODE_SLOT_INFO -> skipNumbers(3);
                default -> {
                    Bytes name = in.string();
                    RdbValue value = readValue(code, name);
                    if (!isEmpty(value)) {
                        return Optional.of(new RdbKey(database, name, expiryMillis, value));
                    }
                    expiryMillis = RdbKey.NEVER;
                }
            }
            if (expiryMillis == RdbKey.NEVER) {
                keyStart = in.position();
            }
        }
    }

    /// The position of the last key that was returned, or of its expiry.
    long keyStart() {
        return keyStart;
    }

    /// The position after that key.
    long keyEnd() {
        return in.position();
    }

    private RdbValue readValue(int type, Bytes name) throws IOException {
        RdbValue value = values.read(type);
        RdbException flaw = in.takeFlaw();
        if (flaw != null) {
            return RdbValue.Unsupported.of(flaw);
        }
        return !arrivingSlots.isEmpty() && arrivingSlots.get(KeySlot.of(name.toByteArray()))
                ? new RdbValue.Unsupported("copy from an unfinished slot migration")
                : value;
    }

    /// The format of the release candidates of Redis 7.0.
    private void readEarlyFunction() throws IOException {
        functionLibraries.add(in.string().toUtf8());
        in.string(); // engine
        if (in.number() != 0) {
            in.string(); // description
        }
        in.string();
    }

    private void readSlotImport() throws IOException {
        in.string(); // name of the job
        for (long left = in.count(); left > 0; left--) {
            arrivingSlots.set(
                    Math.clamp(in.count(), 0, KeySlot.COUNT),
                    Math.clamp(in.count(), 0, KeySlot.COUNT) + 1);
        }
    }

    /// Old versions of Redis have written empty collections, which are no keys.
    private static boolean isEmpty(RdbValue value) {
        return switch (value) {
            case RdbValue.Items list -> list.items().isEmpty();
            case RdbValue.Members set -> set.members().isEmpty();
            case RdbValue.Fields hash -> hash.fields().isEmpty();
            case RdbValue.Scores sorted -> sorted.members().isEmpty();
            case RdbValue.Text _, RdbValue.Entries _, RdbValue.Unsupported _ -> false;
        };
    }

    private void skipNumbers(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            in.number();
        }
    }

    private void readProperty() throws IOException {
        String name = in.string().toUtf8();
        String value = in.string().toUtf8();
        isAofBase |= (name.equals("aof-base") || name.equals("aof-preamble")) && value.equals("1");
        if (name.equals("repl-stream-db")) {
            streamDatabase = Math.max(0, Integer.parseInt(value));
        }
    }

    private void readEnd() throws IOException {
        if (version >= FIRST_VERSION_WITH_CHECKSUM) {
            long computed = in.checksum();
            long stored = in.readLong(8);
            hasChecksum = stored != 0;
            if (hasChecksum && stored != computed) {
                throw RdbException.damaged("its content does not match its checksum");
            }
        }
        long length = in.position();
        if (!in.isAtEnd()) {
            throw isAofBase
                    ? new RdbException(Reason.UNSUPPORTED, "is an append-only file (AOF)")
                    : RdbException.damaged("it continues after its end at byte " + length);
        }
    }

    /// The first lines of the function libraries that were passed so far.
    public List<String> functionLibraries() {
        return List.copyOf(functionLibraries);
    }

    /// The module types whose data outside of keys was passed so far.
    public List<String> modules() {
        return List.copyOf(modules);
    }

    /// The database of the replicated commands that follow this snapshot, until their first
    /// `SELECT`. Known after the first call of [#next].
    public int streamDatabase() {
        return streamDatabase;
    }

    /// Whether the file is the start of an append-only file, and so may lack later changes.
    public boolean isAofBase() {
        return isAofBase;
    }

    /// Whether the end was reached and had a checksum, which Redis can be configured to omit.
    public boolean hasChecksum() {
        return hasChecksum;
    }
}
