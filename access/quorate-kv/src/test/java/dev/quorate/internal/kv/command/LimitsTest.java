package dev.quorate.internal.kv.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.types.Limits;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The limits of the layers are consistent.
class LimitsTest {
    @Test
    void largestSmallRequestFitsACommand() {
        int arguments = Limits.SMALL_REQUEST_ARGUMENTS_MAX - 2;
        List<Bytes> keysAndValues = new ArrayList<>(Collections.nCopies(arguments, Bytes.EMPTY));
        keysAndValues.set(1, Bytes.wrap(new byte[Limits.SMALL_REQUEST_BYTES_MAX]));
        Bytes command =
                WriteCodec.encode(new KvWrite.SetMany(keysAndValues, KvWrite.Condition.ALWAYS));
        assertThat(command.length()).isLessThanOrEqualTo(Limits.COMMAND_BYTES_MAX);
    }
}
