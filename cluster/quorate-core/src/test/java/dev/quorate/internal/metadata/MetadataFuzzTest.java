package dev.quorate.internal.metadata;

import dev.quorate.fuzz.FuzzRun;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Fuzz tests of the decoders for group 0.
class MetadataFuzzTest {
    @ParameterizedTest
    @EnumSource(MetadataFuzzTarget.class)
    void decodersAcceptAnyInput(MetadataFuzzTarget target) throws Exception {
        FuzzRun.fuzz(target);
    }
}
