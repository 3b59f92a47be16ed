package dev.quorate.kv.rdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.types.Bytes;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Whole RDB files.
class RdbFileTest {
    private static List<RdbKey> keys() throws RdbException {
        List<RdbKey> keys = new ArrayList<>();
        for (Bytes payload :
                List.of(
                        RedisPayloads.TEXT,
                        RedisPayloads.LIST,
                        RedisPayloads.HASH,
                        RedisPayloads.SET,
                        RedisPayloads.SCORES,
                        RedisPayloads.STREAM)) {
            int i = keys.size();
            long expiryMillis = i % 2 == 0 ? RdbKey.NEVER : 4_102_444_800_000L + i;
            RdbValue value = RdbPayload.decode(payload, Long.MAX_VALUE);
            keys.add(new RdbKey(i / 2, Bytes.utf8("key " + i), expiryMillis, value));
        }
        return keys;
    }

    private static byte[] write(List<RdbKey> keys) throws IOException {
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        RdbWriter writer = new RdbWriter(file);
        for (RdbKey key : keys) {
            writer.write(key);
        }
        writer.finish();
        return file.toByteArray();
    }

    private static List<RdbKey> read(byte[] file) throws IOException {
        RdbReader reader = new RdbReader(new ByteArrayInputStream(file));
        List<RdbKey> keys = new ArrayList<>();
        for (RdbKey key = reader.next(); key != null; key = reader.next()) {
            keys.add(key);
        }
        return keys;
    }

    @Test
    void writtenKeysAreRead() throws IOException {
        List<RdbKey> keys = keys();
        // longer than the buffer, so the checksum spans several fillings
        RdbValue large = new RdbValue.Text(Bytes.utf8("xyz".repeat(70_000)));
        keys.add(new RdbKey(15, Bytes.EMPTY, RdbKey.NEVER, large));

        assertThat(read(write(keys))).isEqualTo(keys);
    }

    @Test
    void everyPrefixIsTruncated() throws IOException {
        byte[] file = write(keys());
        for (int length = 0; length < file.length; length++) {
            byte[] prefix = Arrays.copyOf(file, length);
            assertThatThrownBy(() -> read(prefix)).hasMessageStartingWith("is truncated");
        }
    }

    @Test
    void everyChangedByteIsFound() throws IOException {
        byte[] file = write(keys());
        for (int i = 0; i < file.length; i++) {
            byte[] changed = file.clone();
            changed[i] ^= (byte) (1 << (i % 8));
            assertThatThrownBy(() -> read(changed)).isInstanceOf(RdbException.class);
        }
    }

    @Test
    void appendOnlyFileWithASnapshotInFrontIsRefused() {
        // aof-base = 1, no keys, no checksum, and the start of a command
        Bytes file =
                RedisPayloads.hex(
                        "524544495330303130 fa 08616f662d62617365 c001 ff 0000000000000000 2a32");

        assertThatThrownBy(() -> read(file.toByteArray())).hasMessageContaining("append-only");
    }

    @Test
    void hintsAndDataOfModulesArePassedOver() throws IOException {
        Bytes file =
                RedisPayloads.hex(
                        """
                        524544495330303132 f7 8145e25238df912c03 02 02 05 0161 00 fe01 fb0101
                        f4 050101 fd 02000000 f805 f907 00 016b 0176 ff 0000000000000000
                        """);

        assertThat(read(file.toByteArray()))
                .containsExactly(
                        new RdbKey(1, Bytes.utf8("k"), 2_000, new RdbValue.Text(Bytes.utf8("v"))));
    }
}
