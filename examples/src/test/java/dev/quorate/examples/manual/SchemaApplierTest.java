package dev.quorate.examples.manual;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.node.Quorate;
import dev.quorate.service.Services;
import dev.quorate.types.Bytes;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SchemaApplierTest {
    @Test
    void theStateGivesTheSameDdlAsTheEntries(@TempDir Path directory) throws InterruptedException {
        try (Quorate node = Quorate.startSingle(directory, Services.of())) {
            SchemaApplier early = new SchemaApplier();
            SchemaApplier late = new SchemaApplier();
            node.metadata().register(early);
            node.catalog()
                    .checkpoint(
                            SchemaApplier.publish(node, "create a"),
                            Bytes.utf8("create a").toByteArray());
            SchemaApplier.publish(node, "create b");
            node.metadata().register(late);
            SchemaApplier.publish(node, "create c");

            assertThat(late.statements())
                    .containsExactly("create a", "create b", "create c")
                    .isEqualTo(early.statements());
        }
    }
}
