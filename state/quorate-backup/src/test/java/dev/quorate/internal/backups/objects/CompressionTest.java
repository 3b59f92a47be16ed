package dev.quorate.internal.backups.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.types.Bytes;
import dev.quorate.types.MalformedBytes;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The compressed form of objects.
class CompressionTest {
    @ParameterizedTest
    @ValueSource(ints = {0, 7, 100, 1 << 20})
    void zerosShrinkAndRandomBytesStay(int length) {
        byte[] content = new byte[length];
        Bytes zeros = Bytes.copyOf(content);
        assertThat(Compression.expand(Compression.compress(zeros))).isEqualTo(zeros);
        assertThat(Compression.compress(zeros).length()).isLessThan(30 + length / 100);
        new Random(length).nextBytes(content);
        assertThat(Compression.compress(Bytes.wrap(content))).isEqualTo(Bytes.wrap(content));
    }

    @Test
    void aTruncatedFormOrAWrongLengthIsDamage() {
        byte[] whole = Compression.compress(Bytes.utf8("text ".repeat(100))).toByteArray();
        for (int length = 8; length < whole.length; length++) {
            Bytes part = Bytes.wrap(Arrays.copyOf(whole, length));
            assertThatThrownBy(() -> Compression.expand(part)).isInstanceOf(MalformedBytes.class);
        }
        for (int length : new int[] {-1, 499, Integer.MAX_VALUE}) {
            ByteBuffer.wrap(whole).putInt(4, length);
            assertThatThrownBy(() -> Compression.expand(Bytes.wrap(whole)))
                    .isInstanceOf(MalformedBytes.class);
        }
    }
}
