package dev.quorate.internal.kv.command;

import dev.quorate.fuzz.FuzzRun;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Fuzz tests of the decoders for client requests and for messages derived from them.
class CommandFuzzTest {
    @ParameterizedTest
    @EnumSource(CommandFuzzTarget.class)
    void decodersHandleAnyInput(CommandFuzzTarget target) throws Exception {
        FuzzRun.fuzz(target);
    }
}
