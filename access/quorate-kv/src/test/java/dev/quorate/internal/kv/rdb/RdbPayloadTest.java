package dev.quorate.internal.kv.rdb;

import static dev.quorate.internal.kv.rdb.RedisPayloads.sealed;
import static dev.quorate.internal.kv.rdb.ValueCommands.words;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.internal.kv.rdb.RdbException.Reason;
import dev.quorate.internal.kv.rdb.RdbValue.Unsupported;
import dev.quorate.types.Bytes;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Encodings of values. Those that Redis 7.0 does not write are assembled by hand.
class RdbPayloadTest {
    private static final long BUDGET_BYTES = 10_000;

    /// `a` and 1 as a ziplist and as a listpack.
    private static final String ZIPLIST = "10 10000000 0d000000 0200 000161 03f2 ff";

    private static final String LISTPACK = "0c 0c000000 0200 816102 0101 ff";

    @ParameterizedTest
    @CsvSource({
        "00 c0 fb, set k -5",
        "f3 01 6b6d6574 02 05 05 0161 00 00 0176, set k v",
        "16 01 00 0161 0131, hset k a 1",
        "17 0e 0e000000 0300 816102 0101 0001 ff, hset k a 1",
        "1a 00 00 0501 0000 0000 01 00 4064 4064 01 0170 01 0169 0501 01 00, xadd k maxlen 0 0-1 "
                + " ;xsetid k 5-1 entriesadded 1 maxdeletedid 0-0",
        "1b 00 00 0501 0000 0000 01 01 0167 0501 01 00 00 00 4064 4064 00 00 00, xadd k maxlen 0"
            + " 0-1  ;xgroup create k g 5-1 entriesread 1;xsetid k 5-1 entriesadded 1 maxdeletedid"
            + " 0-0",
        "01 02 0161 c001, rpush k a 1",
        "02 01 0161, sadd k a",
        "03 02 0161 03312e35 0162 ff, zadd k 1.5 a -inf b",
        "09 07 01 0161 010031 ff, hset k a 1",
        "0a" + ZIPLIST + ", rpush k a 1",
        "0c" + ZIPLIST + ", zadd k 1.0 a",
        "0d" + ZIPLIST + ", hset k a 1",
        "0e 02" + ZIPLIST + ZIPLIST + ", rpush k a 1 a 1",
        "12 02 01 0162 02" + LISTPACK + ", rpush k b a 1",
        "14" + LISTPACK + ", sadd k a 1",
        "14 0c 0c000000 ffff 816102 0101 ff, sadd k a 1",
        "18 0000000000000000 01 00 0161 0131, hset k a 1",
        "19 0000000000000000 0e 0e000000 0300 816102 0101 0001 ff, hset k a 1",
        "0f 00 00 0501 01 0167 0501 00 00, xadd k maxlen 0 0-1  ;xgroup create k g 5-1 entriesread"
                + " 0;xsetid k 5-1 entriesadded 0 maxdeletedid 0-0",
        "15 00 00 0501 0000 0401 07 01 0167 0501 07 00 01 0163 0100000000000000 0200000000000000"
                + " 00, xadd k maxlen 0 0-1  ;xgroup create k g 5-1 entriesread 7;"
                + "xgroup createconsumer k g c;xsetid k 5-1 entriesadded 7 maxdeletedid 4-1",
    })
    void encodingsOfOtherVersionsAreRead(String digits, String commands) throws RdbException {
        RdbValue value = RdbPayload.decode(sealed(digits), BUDGET_BYTES);

        assertThat(
                        ValueCommands.creating(Bytes.utf8("k"), value).stream()
                                .map(RdbPayloadTest::line)
                                .collect(Collectors.joining(";")))
                .isEqualTo(commands);
    }

    private static String line(List<Bytes> command) {
        return command.stream().map(Bytes::toUtf8).collect(Collectors.joining(" "));
    }

    @ParameterizedTest
    @CsvSource({
        "18 0100000000000000 01 05 0161 0131, hash with field expiry",
        "19 0100000000000000 0e 0e000000 0300 816102 0101 0501 ff, hash with field expiry",
        "07 81 45e25238df912c03 02 05 05 0161 03 00000000 00, value of the module type ReJSON-RL",
    })
    void valuesThatTheStoreLacksAreNamed(String digits, String type) throws RdbException {
        assertThat(RdbPayload.decode(sealed(digits), BUDGET_BYTES))
                .isEqualTo(new Unsupported(type));
    }

    @ParameterizedTest
    @CsvSource({
        "00 80 7fff0000 61, TRUNCATED",
        "01 80 7fffffff 0161, TRUNCATED",
        "00 c3 02 80 7fff0000 0061, DAMAGED",
        "05 01 0161 000000000000f87f, DAMAGED",
        "00 0161 00, DAMAGED",
        "63 00, UNSUPPORTED",
        // a wrong count, size and trailer
        "14 0c 0c000000 0300 816102 0101 ff, DAMAGED",
        "14 0c 0d000000 0200 816102 0101 ff, DAMAGED",
        "14 0c 0c000000 0200 816103 0101 ff, DAMAGED",
        // only the second decoder reads the lengths of previous elements, and ends of LZF
        "0a 10 10000000 0d000000 0200 000161 02f2 ff, DAMAGED",
        "00 c3 02 05 0061, DAMAGED",
    })
    void invalidValuesAreRefused(String digits, Reason reason) {
        assertThatThrownBy(() -> RdbPayload.decode(sealed(digits), BUDGET_BYTES))
                .isInstanceOfSatisfying(
                        RdbException.class, e -> assertThat(e.reason()).isEqualTo(reason));
    }

    @Test
    void expansionIsBounded() {
        assertThatThrownBy(() -> RdbPayload.decode(RedisPayloads.TEXT, 99))
                .hasMessage("is too large");
    }

    @Test
    void changedPayloadsWithValidChecksumsGiveAValueOrATypedError() {
        int refused = 0;
        for (Bytes payload :
                List.of(
                        RedisPayloads.TEXT,
                        RedisPayloads.LIST,
                        RedisPayloads.HASH,
                        RedisPayloads.SET,
                        RedisPayloads.SCORES,
                        RedisPayloads.STREAM)) {
            int length = payload.length() - 10;
            for (int bit = 0; bit < 8 * length; bit++) {
                byte[] bytes = payload.toByteArray();
                bytes[bit / 8] ^= (byte) (1 << (bit % 8));
                Bytes changed = sealed(HexFormat.of().formatHex(bytes, 0, length));
                try {
                    assertThat(RdbPayload.decode(changed, BUDGET_BYTES).type()).isNotEmpty();
                } catch (RdbException _) {
                    refused++;
                }
            }
        }
        assertThat(refused).isPositive();
    }

    @Test
    void largeCollectionsComeInPieces() {
        Bytes key = Bytes.utf8("k");
        Bytes large = Bytes.wrap(new byte[200_000]);

        assertThat(ValueCommands.creating(key, new RdbValue.Items(Collections.nCopies(2_001, key))))
                .map(List::size)
                .containsExactly(1_002, 1_002, 3);
        assertThat(ValueCommands.creating(key, new RdbValue.Items(List.of(large, large, key))))
                .containsExactly(words("rpush", key, large), words("rpush", key, large, key));
    }

    @ParameterizedTest
    @CsvSource({"16378, 7fff", "16378, 00ffff", "2097146, 7fffff", "2097146, 00ffffff"})
    void bothFormsOfATrailerAreRead(int length, String trailer) throws RdbException {
        int size = 6 + 5 + length + trailer.length() / 2 + 3 + 1;
        Bytes payload =
                sealed(
                        "12 01 02 80%08x %08x 0200 f0%08x %s %s 816202 ff"
                                .formatted(
                                        size,
                                        Integer.reverseBytes(size),
                                        Integer.reverseBytes(length),
                                        "78".repeat(length),
                                        trailer));
        assertThat(RdbPayload.decode(payload, Long.MAX_VALUE))
                .isEqualTo(new RdbValue.Items(words("x".repeat(length), "b")));
    }

    @ParameterizedTest
    @CsvSource({
        "127, 7f, 7f",
        "128, 0180, 0180",
        "16382, 7ffe, 7ffe",
        "16383, 7fff, 00ffff",
        "16384, 018080, 018080",
        "2097151, 7fffff, 00ffffff"
    })
    void trailersAreWrittenInTheirLayout(int size, String current, String old) {
        assertThat(HexFormat.of().formatHex(ListpackLayout.CURRENT.trailer(size)))
                .isEqualTo(current);
        assertThat(HexFormat.of().formatHex(ListpackLayout.OLD.trailer(size))).isEqualTo(old);
    }
}
