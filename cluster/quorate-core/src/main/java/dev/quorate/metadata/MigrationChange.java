package dev.quorate.metadata;

import dev.quorate.internal.metadata.codec.MigrationFields;
import dev.quorate.internal.types.Checksums;
import dev.quorate.types.Bytes;
import java.util.List;
import java.util.UUID;

/// A step in moving a replica. It is recorded before it is executed, so that another driver can
/// continue the move.
public sealed interface MigrationChange extends MetadataEntry {
    /// The id of the move, unique for each.
    UUID id();

    /// Records that the move enters a phase.
    ///
    /// @param attempt increased by each driver that takes over the move
    /// @param payload an encoded [MigrationPayload] of that phase
    /// @param crc32c CRC32C of exactly these bytes, as an unsigned number
    record Checkpoint(
            UUID id,
            int attempt,
            MigrationPhase phase,
            Bytes payload,
            long crc32c,
            UnknownFields unknown)
            implements MigrationChange {
        /// Largest payload, in bytes.
        public static final int PAYLOAD_LENGTH_MAX = 65_536;

        public Checkpoint {
            GroupInfo.requireNotNegative("attempt", attempt);
            if (payload.length() > PAYLOAD_LENGTH_MAX) {
                throw new IllegalArgumentException(
                        "a checkpoint has at most " + PAYLOAD_LENGTH_MAX + " bytes");
            }
            if (crc32c < 0 || crc32c > 0xffff_ffffL) {
                throw new IllegalArgumentException("not a CRC32C: " + crc32c);
            }
        }

        /// Creates a checkpoint and computes its checksum.
        public static Checkpoint of(UUID id, int attempt, MigrationPayload payload) {
            Bytes encoded = MigrationFields.encode(payload);
            return new Checkpoint(
                    id, attempt, payload.phase(), encoded, crc32c(encoded), UnknownFields.NONE);
        }

        /// The checksum of a payload's bytes.
        public static long crc32c(Bytes payload) {
            return Integer.toUnsignedLong(Checksums.crc32c(payload.asBuffer()));
        }
    }

    /// Aborts the move: the compensations are applied in order, then its row is deleted.
    ///
    /// @param compensations usually [Compensation#of]
    record Abort(UUID id, String reason, List<Compensation> compensations, UnknownFields unknown)
            implements MigrationChange {
        /// Maximum number of characters of a reason.
        public static final int REASON_LENGTH_MAX = 256;

        /// Maximum number of compensations.
        public static final int COMPENSATIONS_MAX = 64;

        public Abort {
            compensations = List.copyOf(compensations);
            if (reason.length() > REASON_LENGTH_MAX || compensations.size() > COMPENSATIONS_MAX) {
                throw new IllegalArgumentException(
                        "an abort has at most "
                                + REASON_LENGTH_MAX
                                + " characters of reason and "
                                + COMPENSATIONS_MAX
                                + " steps");
            }
        }

        /// Creates an entry without unknown fields.
        public Abort(UUID id, String reason, List<Compensation> compensations) {
            this(id, reason, compensations, UnknownFields.NONE);
        }
    }
}
