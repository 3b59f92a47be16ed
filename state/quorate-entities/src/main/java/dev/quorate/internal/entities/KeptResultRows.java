package dev.quorate.internal.entities;

import dev.quorate.internal.rows.keyspace.EntityHead;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.internal.types.Checksums;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.KeySlot;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// How an erasure finds the results of idempotency keys, and what it leaves of them (rule V11). The
/// version of a row's head tells its layout.
final class KeptResultRows {
    /// The result of a transaction, after the entities that it has used.
    private static final int WITH_ENTITIES = 2;

    /// No result. The row remains until its time, so that a repeated call does not run again.
    private static final int ERASED = 3;

    /// For each slot, a number whose digits are a key in it.
    private static final class SlotKeys {
        static final int[] NUMBERS = new int[KeySlot.COUNT];

        static {
            for (int number = 1, left = KeySlot.COUNT; left > 0; number++) {
                int slot = KeySlot.of(Integer.toString(number).getBytes(StandardCharsets.US_ASCII));
                if (NUMBERS[slot] == 0) {
                    NUMBERS[slot] = number;
                    left--;
                }
            }
        }
    }

    private KeptResultRows() {}

    /// @param used null before the cluster version that stores them
    static EntityHead ofTransaction(
            long untilMicros, @Nullable Set<EntityName> used, Bytes result) {
        return used == null
                ? new EntityHead(untilMicros, 1, List.of(), result)
                : new EntityHead(
                        untilMicros,
                        WITH_ENTITIES,
                        List.of(),
                        new BytesWriter()
                                .list(used.stream().map(EntityName::encode).toList())
                                .bytes(result)
                                .finish());
    }

    /// The result of a transaction; null for none, and empty if it is erased.
    static @Nullable Bytes resultIn(EntityHead head) {
        if (head.version() != WITH_ENTITIES) {
            return head.value();
        }
        BytesReader in = new BytesReader(Objects.requireNonNull(head.value()));
        in.list();
        return in.bytes();
    }

    static List<EntityName> entitiesIn(EntityHead head) {
        return head.version() == WITH_ENTITIES
                ? new BytesReader(Objects.requireNonNull(head.value()))
                        .list().stream().map(EntityName::decode).toList()
                : List.of();
    }

    static boolean isErased(EntityHead head) {
        return head.version() == ERASED;
    }

    static EntityHead erased(EntityHead result) {
        return new EntityHead(result.timerMicros(), ERASED, List.of(), Bytes.EMPTY);
    }

    /// The row that takes the place of an entity's result. It is in the same slot, but its name has
    /// only a hash of the keys, which may be personal data.
    static EntityName markerOf(EntityName result) {
        String type = result.type().substring(0, result.type().indexOf('#'));
        return EntityName.of(type, Integer.toString(SlotKeys.NUMBERS[result.slot()]))
                .result(
                        HexFormat.of()
                                .formatHex(Checksums.sha256(result.name()).toByteArray(), 0, 16));
    }
}
