package dev.quorate.internal.entities;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.entity.wire.EntityRequest;
import dev.quorate.internal.rows.engine.MemoryEngine;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.internal.rows.keyspace.Rows;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The rows of an outbox must not change, since they outlive a version. The golden file has the
/// name and the value of each kind.
class OutboxGoldenTest {
    private static final Path GOLDEN = Path.of("src/test/resources/golden/entity/outbox.hex");
    private static final long MICROS = 1_700_000_000_000_001L;
    private static final Bytes JSON = Bytes.utf8("{}");

    @Test
    void rowsAreStable() throws IOException {
        EntityName owner = EntityName.of("order", "zoë");
        Draft draft =
                new Draft(
                        new Rows(new GroupId(1), 0),
                        new MemoryEngine(),
                        new UsedSlots(owner.slot(), 0),
                        MICROS,
                        null);
        OutboxRows rows = new OutboxRows(draft);
        OutboxEntry message =
                OutboxEntry.ofMessage(
                        new EntityRequest.Call("stock", "é", "Reserve", 2, JSON, null),
                        MICROS,
                        3,
                        /* isResult= */ true);
        rows.add(owner, message, MICROS);
        rows.add(owner, OutboxEntry.ofTask("id", "Charge", JSON, MICROS, 3), MICROS);
        rows.fail(OutboxLayout.queueOf(owner, EntityName.of("stock", "é")), "a bug", MICROS + 1);
        rows.keepAside(owner, message, "refused", MICROS + 2);
        rows.deleted(owner);

        EntityName other = EntityName.of("order", "{zoë}2");
        for (String id : List.of("first", "second")) {
            rows.add(
                    other,
                    OutboxEntry.ofTask(id, "Hook", JSON, MICROS, 0)
                            .with(OutboxEntry.Order.of("hooks", 0x1234_5678))
                            .with(TaskProgress.NONE.begun(TaskProgress.Phase.BEGUN, 2, MICROS)),
                    MICROS);
        }

        List<String> lines =
                draft.changes().entrySet().stream()
                        .map(row ->
                                hex(Rows.suffix(row.getKey()))
                                        + " "
                                        + hex(row.getValue().orElseThrow()))
                        .toList();
        if (Boolean.getBoolean("golden.rewrite")) {
            Files.write(GOLDEN, lines);
        }
        assertThat(lines).isEqualTo(Files.readAllLines(GOLDEN));
    }

    private static String hex(Bytes bytes) {
        return HexFormat.of().formatHex(bytes.toByteArray());
    }
}
