package dev.quorate.internal.kv.rdb;

import com.moilioncircle.redis.replicator.util.CRC64;
import dev.quorate.types.Bytes;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HexFormat;

/// Replies of Redis 7.0.15 to `DUMP`, and payloads with other content.
public final class RedisPayloads {
    /// `ab` fifty times, compressed.
    public static final Bytes TEXT = hex("00c30a406402616261e056010161620a0017383d942096d863");

    /// `a`, `-5000`, `a`.
    public static final Bytes LIST =
            hex("12010211110000000300816102f178ec03816102ff0a00daa0130c601b3a30");

    /// `a` is 1.
    public static final Bytes HASH = hex("100c0c00000002008161020101ff0a0084a693e8aa17e4db");

    /// `-70000` and `1`.
    public static final Bytes SET = hex("0b10040000000200000090eefeff010000000a0094a105e959efec05");

    /// `b` has 1.5, and `a` infinity.
    public static final Bytes SCORES =
            hex("111717000000040081620283312e350481610283696e6604ff0a00f1d2b155df409d49");

    /// Entries 1-1 and 1-3. Consumer `c` of group `g` has 1-1 and the deleted 1-2 pending.
    public static final Bytes STREAM =
            hex(
                    """
                    130110000000000000000100000000000000013a3a00000018000201010101018161020001020100
                    01000101010401010100010101020181620202018163020301080102010001020104010401ff0201
                    0301010102030101670102020200000000000000010000000000000001dd9ba1b0a2010000010000
                    0000000000010000000000000002dd9ba1b0a201000001010163dd9ba1b0a2010000020000000000
                    0000010000000000000001000000000000000100000000000000020a0075ea22c0392143d7
                    """);

    private RedisPayloads() {}

    static Bytes hex(String digits) {
        return Bytes.wrap(HexFormat.of().parseHex(digits.replaceAll("\\s", "")));
    }

    /// A payload with a valid checksum.
    ///
    /// @param digits its type and value
    public static Bytes sealed(String digits) {
        byte[] content = hex(digits + "0a00").toByteArray();
        return Bytes.wrap(
                ByteBuffer.allocate(content.length + Long.BYTES)
                        .order(ByteOrder.LITTLE_ENDIAN)
                        .put(content)
                        .putLong(CRC64.crc64(content))
                        .array());
    }
}
