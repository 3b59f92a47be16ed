package dev.quorate.internal.transport;

import dev.quorate.fuzz.FuzzRun;
import dev.quorate.internal.transport.bulk.TransportFuzzTarget;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Decoders of links, transfers, certificates and tokens.
@Tag("full")
class TransportFuzzTest {
    @ParameterizedTest
    @EnumSource(TransportFuzzTarget.class)
    void decodersHandleAnyInput(TransportFuzzTarget target) throws Exception {
        FuzzRun.fuzz(target);
    }
}
