package dev.quorate.internal.storage;

import dev.quorate.fuzz.FuzzRun;
import dev.quorate.internal.storage.journal.StorageFuzzTarget;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Fuzz tests of the readers for files on disk.
class StorageFuzzTest {
    @ParameterizedTest
    @EnumSource(StorageFuzzTarget.class)
    void readersAcceptAnyInput(StorageFuzzTarget target) throws Exception {
        FuzzRun.fuzz(target);
    }
}
