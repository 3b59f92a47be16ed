package dev.quorate.internal.wire;

import dev.quorate.fuzz.FuzzRun;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Fuzz tests of the decoders for messages and log entries.
class WireFuzzTest {
    @ParameterizedTest
    @EnumSource(WireFuzzTarget.class)
    void decodersAcceptAnyInput(WireFuzzTarget target) throws Exception {
        FuzzRun.fuzz(target);
    }
}
