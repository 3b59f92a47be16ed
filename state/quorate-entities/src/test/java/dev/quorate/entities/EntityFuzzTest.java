package dev.quorate.entities;

import dev.quorate.fuzz.FuzzRun;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// What other nodes, logs and backups bring of entities.
class EntityFuzzTest {
    @ParameterizedTest
    @EnumSource
    void bytesAreReadOrRefusedWhateverTheyHold(EntityFormat format) throws Exception {
        FuzzRun.fuzz(format);
    }
}
