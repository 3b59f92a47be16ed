package dev.quorate.internal.entities;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.rows.engine.MemoryEngine;
import dev.quorate.internal.rows.keyspace.CollectionStamps;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.internal.rows.keyspace.Rows;
import dev.quorate.types.GroupId;
import org.junit.jupiter.api.Test;

class DraftTest {
    /// After a move, another group may have used the same time for the transaction's first slot.
    @Test
    void aStampNamesTheSlotOfItsEntity() {
        EntityName name = EntityName.of("order", "b");
        Draft draft =
                new Draft(
                        new Rows(new GroupId(1), 0),
                        new MemoryEngine(),
                        new UsedSlots(name.slot() ^ 1, 0),
                        1_000,
                        null);

        assertThat(draft.newStamp(name, 1_000))
                .isEqualTo(CollectionStamps.ofSlot(name.slot(), 1_000, 0));
    }
}
