package dev.quorate.internal.kv.rdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.types.Bytes;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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
        RdbWriter writer = new RdbWriter(file, ListpackLayout.CURRENT);
        for (RdbKey key : keys) {
            writer.write(key);
        }
        writer.finish();
        return file.toByteArray();
    }

    private static List<RdbKey> read(byte[] file) throws IOException {
        RdbReader reader = new RdbReader(new ByteArrayInputStream(file));
        RdbVerifier verifier = new RdbVerifier(new ByteArrayInputStream(file));
        List<RdbKey> keys = new ArrayList<>();
        for (RdbKey key = reader.next(); key != null; key = reader.next()) {
            keys.add(verifier.verified(key, reader));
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

    @ParameterizedTest
    @CsvSource({
        "VALKEY080, 16 016b 01 0161 0131 0100000000000000, hash with field expiry",
        "VALKEY080, f3 016a 01 5dcd 5dcd 00 016b 0131, unfinished slot migration",
        "REDIS0014, 1c 016b 02 01 00 00 03 0178 01 01 0100000000000000, array",
        "REDIS0009, 0f 016b 00 02 0501 00, inconsistent stream",
        "REDIS0011, 14 016b 0c 0c000000 0300 816102 0101 ff, invalid packed elements",
        "REDIS0010, 10 016b 0a 0a000000 0100 816102 ff, incomplete elements",
        "REDIS0010, f6 0166 034c5541 01 0164 0163 05 016b 01 0161 000000000000f87f, no number",
    })
    void anUnfitKeyIsNamedAndTheNextIsRead(String header, String digits, String reason)
            throws IOException {
        String start = HexFormat.of().formatHex(Bytes.utf8(header).toByteArray());
        List<RdbKey> keys =
                read(
                        RedisPayloads.hex(start + digits + "00 0161 0176 ff 0000000000000000")
                                .toByteArray());
        assertThat(keys).map(key -> key.name().toUtf8()).containsExactly("k", "a");
        assertThat(keys.getFirst().value().type()).contains(reason);
        assertThat(keys.getLast().value()).isEqualTo(new RdbValue.Text(Bytes.utf8("v")));
    }

    /// A reader of changed bytes stands for a reader with a fault.
    @Test
    void theVerifierRefusesEveryMisreadKey() throws IOException {
        int misread = 0;
        for (RdbKey key : keys()) {
            byte[] file = write(List.of(key));
            // between the number of the database and the end mark
            for (int i = 11; i < file.length - 9; i++) {
                byte[] changed = file.clone();
                changed[i] ^= 1;
                RdbReader reader = new RdbReader(new ByteArrayInputStream(changed));
                RdbKey read;
                try {
                    read = reader.next();
                } catch (RdbException _) {
                    continue;
                }
                if (read != null
                        && !read.equals(key)
                        && !(read.value() instanceof RdbValue.Unsupported)) {
                    misread++;
                    assertThat(
                                    new RdbVerifier(new ByteArrayInputStream(file))
                                            .verified(read, reader)
                                            .value()
                                            .type())
                            .as("byte %d of %s", i, key)
                            .contains("two decoders");
                }
            }
        }
        assertThat(misread).isGreaterThan(200);
    }
}
