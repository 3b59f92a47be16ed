package dev.quorate.internal.storage.journal;

import dev.quorate.internal.core.ReplicaRecord;
import dev.quorate.internal.raft.Configuration;
import dev.quorate.internal.raft.Entry;
import dev.quorate.internal.raft.HardState;
import dev.quorate.internal.raft.SnapshotMeta;
import dev.quorate.internal.storage.JournalRecord;
import dev.quorate.types.Bytes;
import dev.quorate.types.Member;
import dev.quorate.types.ReplicaId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/// Encoding of records, described in `docs/formats/journal.md`. Buffers are little-endian;
/// [RecordDecoder] is the inverse.
///
/// The checksum covers the whole record including padding, with the segment's seed in place of the
/// checksum field. So records of another segment, node or cluster never pass.
public final class RecordFormat {
    static final byte BATCH = 1;
    static final byte HARD_STATE = 2;
    static final byte ENTRY = 3;
    static final byte COPIED_ENTRY = 4;
    static final byte LOG_BEGINS = 5;
    static final byte REPLICA_CREATED = 6;
    static final byte REPLICAS_GONE = 7;
    static final byte INSTALL_BEGUN = 8;
    static final byte SEGMENTS_RETIRED = 9;
    static final byte REPLICA_QUARANTINED = 10;
    static final byte ACCOUNT = 11;

    static final int HEADER_BYTES = 24;
    static final int CRC_AT = 4;
    static final int TYPE_AT = 8;
    static final int KIND_AT = 9;
    static final int ORDINAL_AT = 12;
    static final int GROUP_AT = 16;
    static final int MEMBERS_MAX = Configuration.MEMBERS_MAX;

    /// Limit of the stored ids of former replicas per group; all lower ids are refused as well.
    public static final int GONE_MAX = 64;

    static final int CAUSE_BYTES_MAX = 256;
    static final int ENTRY_FIELDS_BYTES = 24;
    static final int BEGINNING_FIELDS_BYTES = 24;
    static final int ACCOUNT_FIELDS_BYTES = 32;
    static final int ACCOUNT_LINE_BYTES = 24;
    static final int INSTALL_FIELDS_BYTES = 32 + SnapshotMeta.DIGEST_BYTES;

    public static final int BATCH_BYTES = bytes(16);
    static final int HARD_STATE_BYTES = bytes(24);
    static final int RETIRED_BYTES = bytes(8);

    /// The longest record that is not an entry: the start of an installation with a full
    /// configuration.
    public static final int RECORD_BYTES_MAX =
            bytes(INSTALL_FIELDS_BYTES + 4 + 3 * 16 * MEMBERS_MAX);

    private RecordFormat() {}

    /// Length on disk of a record whose body has `bodyBytes`.
    static int bytes(int bodyBytes) {
        return HEADER_BYTES + bodyBytes + 7 & ~7;
    }

    /// Length on disk of an entry's record.
    public static int entryBytes(int payloadBytes) {
        return bytes(ENTRY_FIELDS_BYTES + payloadBytes);
    }

    /// Length on disk of an account with this number of lines.
    static int accountBytes(int lines) {
        return bytes(ACCOUNT_FIELDS_BYTES + ACCOUNT_LINE_BYTES * lines);
    }

    /// Length on disk of a record.
    static int bytes(JournalRecord record) {
        return bytes(bodyBytes(record));
    }

    private static int bodyBytes(JournalRecord record) {
        return switch (record) {
            case JournalRecord.Batch _ -> 16;
            case JournalRecord.HardStateSet _ -> 24;
            case JournalRecord.EntryAppended(var _, var entry) ->
                    ENTRY_FIELDS_BYTES + entry.payload().length();
            case JournalRecord.EntryCopied(var _, var entry) ->
                    ENTRY_FIELDS_BYTES + entry.payload().length();
            case JournalRecord.LogBegins begins ->
                    BEGINNING_FIELDS_BYTES + begins.configuration().encodedBytes();
            case JournalRecord.ReplicaCreated(var replica, var _) ->
                    16 + 16 * replica.founders().size();
            case JournalRecord.InstallBegun(var _, var meta) ->
                    INSTALL_FIELDS_BYTES + meta.configuration().encodedBytes();
            case JournalRecord.ReplicasGone gone -> 8 * gone.replicas().size();
            case JournalRecord.ReplicaQuarantined quarantined ->
                    8 + utf8(quarantined.cause()).length;
            case JournalRecord.Account account ->
                    ACCOUNT_FIELDS_BYTES + ACCOUNT_LINE_BYTES * account.lines().size();
            case JournalRecord.SegmentsRetired _ -> 8;
        };
    }

    static void batch(ByteBuffer out, long forcedSequence, long forcedOffset) {
        header(out, 16, BATCH, 0, 0).putLong(forcedSequence).putLong(forcedOffset);
    }

    static void hardState(ByteBuffer out, long group, HardState state) {
        ReplicaId vote = state.votedFor();
        header(out, 24, HARD_STATE, 0, group)
                .putLong(state.term())
                .putLong(vote == null ? 0 : vote.value())
                .putLong(state.promisedNanos());
    }

    static void entry(ByteBuffer out, byte type, long group, Entry entry) {
        int bodyBytes = ENTRY_FIELDS_BYTES + entry.payload().length();
        header(out, bodyBytes, type, number(entry.kind()), group)
                .putLong(entry.term())
                .putLong(entry.index())
                .putLong(entry.stampMicros());
        entry.payload().writeTo(out);
        pad(out, bodyBytes);
    }

    /// Appends a record without its checksum.
    static void write(ByteBuffer out, JournalRecord record) {
        int bodyBytes = bodyBytes(record);
        switch (record) {
            case JournalRecord.Batch(long sequence, long offset) -> batch(out, sequence, offset);
            case JournalRecord.HardStateSet(var group, var state) ->
                    hardState(out, group.value(), state);
            case JournalRecord.EntryAppended(var group, var entry) ->
                    entry(out, ENTRY, group.value(), entry);
            case JournalRecord.EntryCopied(var group, var entry) ->
                    entry(out, COPIED_ENTRY, group.value(), entry);
            case JournalRecord.LogBegins begins -> logBegins(out, bodyBytes, begins);
            case JournalRecord.ReplicaCreated created -> replica(out, bodyBytes, created);
            case JournalRecord.InstallBegun(var group, var meta) ->
                    install(out, bodyBytes, group.value(), meta);
            case JournalRecord.ReplicasGone(var group, var replicas, var before) -> {
                header(out, bodyBytes, REPLICAS_GONE, number(before), group.value());
                for (ReplicaId replica : replicas) {
                    out.putLong(replica.value());
                }
            }
            case JournalRecord.ReplicaQuarantined(
                            var group,
                            var replica,
                            var cause,
                            var before) -> {
                header(out, bodyBytes, REPLICA_QUARANTINED, number(before), group.value());
                out.putLong(replica.value()).put(utf8(cause));
                pad(out, bodyBytes);
            }
            case JournalRecord.Account account -> account(out, bodyBytes, account);
            case JournalRecord.SegmentsRetired(long oldest) ->
                    header(out, 8, SEGMENTS_RETIRED, 0, 0).putLong(oldest);
        }
    }

    private static void logBegins(ByteBuffer out, int bodyBytes, JournalRecord.LogBegins begins) {
        header(out, bodyBytes, LOG_BEGINS, number(begins.beginning()), begins.group().value())
                .putLong(begins.upTo().term())
                .putLong(begins.upTo().index())
                .putLong(begins.stampMicros());
        begins.configuration().encode().writeTo(out);
        pad(out, bodyBytes);
    }

    private static void replica(
            ByteBuffer out, int bodyBytes, JournalRecord.ReplicaCreated created) {
        ReplicaRecord replica = created.replica();
        int before = number(created.before());
        header(out, bodyBytes, REPLICA_CREATED, before, replica.group().value())
                .putLong(replica.self().value())
                .putLong(replica.founders().size());
        for (Member member : replica.founders()) {
            out.putLong(member.node().value()).putLong(member.replica().value());
        }
    }

    private static void install(ByteBuffer out, int bodyBytes, long group, SnapshotMeta meta) {
        header(out, bodyBytes, INSTALL_BEGUN, 0, group)
                .putLong(meta.position().term())
                .putLong(meta.position().index())
                .putLong(meta.stampMicros())
                .putLong(meta.sizeBytes());
        meta.sha256().writeTo(out);
        meta.configuration().encode().writeTo(out);
        pad(out, bodyBytes);
    }

    private static void account(ByteBuffer out, int bodyBytes, JournalRecord.Account account) {
        header(out, bodyBytes, ACCOUNT, 0, 0)
                .putLong(account.fromSequence())
                .putLong(account.fromOffset())
                .putLong(account.firstGroup())
                .putLong(account.lastGroup());
        for (JournalRecord.Account.Line line : account.lines()) {
            out.putLong(line.group())
                    .putLong(Integer.toUnsignedLong(line.ordinal()))
                    .putLong(line.replica());
        }
    }

    /// Marks a record as a copy, which does not override later records.
    ///
    /// @param at start of the record in the buffer
    static void turnIntoCopy(ByteBuffer buffer, int at) {
        switch (buffer.get(at + TYPE_AT)) {
            case ENTRY -> buffer.put(at + TYPE_AT, COPIED_ENTRY);
            case LOG_BEGINS, REPLICA_CREATED, REPLICAS_GONE, REPLICA_QUARANTINED ->
                    buffer.put(at + KIND_AT, (byte) 0);
            default -> {
                // these records are position-independent
            }
        }
    }

    /// Length on disk of the record whose header is at `at`, in bytes; `-1` if the header is
    /// invalid.
    static int announcedBytes(ByteBuffer in, int at) {
        int bodyBytes = in.getInt(at);
        return bodyBytes < 0 || bodyBytes > Location.LENGTH_MAX - bytes(0) || in.get(at + 8) == 0
                ? -1
                : bytes(bodyBytes);
    }

    /// Computes the checksum of the record at `at`. The buffer is unchanged afterwards.
    static int crc(ByteBuffer in, int at, int length, int seed, CRC32C crc) {
        int position = in.position();
        int limit = in.limit();
        int stored = in.getInt(at + CRC_AT);
        in.putInt(at + CRC_AT, seed);
        in.limit(at + length).position(at);
        crc.reset();
        crc.update(in);
        in.limit(limit).position(position);
        in.putInt(at + CRC_AT, stored);
        return (int) crc.getValue();
    }

    private static int number(Entry.Kind kind) {
        return switch (kind) {
            case NOOP -> 0;
            case COMMAND -> 1;
            case TICK -> 2;
            case CONFIGURATION -> 3;
            case SESSION_COMMAND -> 4;
        };
    }

    private static int number(JournalRecord.Before before) {
        return switch (before) {
            case STANDS -> 0;
            case VOID -> 1;
        };
    }

    private static int number(JournalRecord.Beginning beginning) {
        return switch (beginning) {
            case COMPACTED -> 0;
            case INSTALLED -> 1;
            case INSTALLED_ALONE -> 2;
        };
    }

    private static byte[] utf8(String text) {
        return Bytes.utf8(text).toByteArray();
    }

    /// Cuts the text to the length that fits a record.
    public static String shortened(String cause) {
        byte[] bytes = utf8(cause);
        if (bytes.length <= CAUSE_BYTES_MAX) {
            return cause;
        }
        int end = CAUSE_BYTES_MAX;
        while ((bytes[end] & 0xC0) == 0x80) {
            end--; // do not split a character
        }
        return new String(bytes, 0, end, StandardCharsets.UTF_8);
    }

    private static void pad(ByteBuffer out, int bodyBytes) {
        for (int padding = bytes(bodyBytes) - HEADER_BYTES - bodyBytes; padding > 0; padding--) {
            out.put((byte) 0);
        }
    }

    private static ByteBuffer header(
            ByteBuffer out, int bodyBytes, byte type, int kind, long group) {
        return out.putInt(bodyBytes)
                .putInt(0)
                .putLong(Byte.toUnsignedLong(type) | (long) kind << 8)
                .putLong(group);
    }
}
