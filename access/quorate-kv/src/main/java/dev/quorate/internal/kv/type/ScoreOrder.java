package dev.quorate.internal.kv.type;

import dev.quorate.types.Bytes;
import java.nio.ByteBuffer;

/// Names of rows that sort members by their scores, and equal scores by the members' bytes.
final class ScoreOrder {
    private ScoreOrder() {}

    /// A member and its score.
    record Scored(Bytes member, double score) {}

    /// The row of a member: its score as 8 bytes that sort like numbers, and its name.
    static Bytes name(double score, Bytes member) {
        long bits = Double.doubleToLongBits(score);
        // negative numbers sort the other way round
        long sorted = bits ^ ((bits >> (Long.SIZE - 1)) | Long.MIN_VALUE);
        ByteBuffer name = ByteBuffer.allocate(Long.BYTES + member.length()).putLong(sorted);
        member.writeTo(name);
        return Bytes.wrap(name.array());
    }

    /// The first name behind the rows of all members with a score.
    static Bytes behind(double score) {
        long sorted = name(score, Bytes.EMPTY).asBuffer().getLong();
        return Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(sorted + 1).array());
    }

    /// What a row is about.
    static Scored parse(Bytes name) {
        ByteBuffer in = name.asBuffer();
        long sorted = in.getLong();
        long bits = sorted < 0 ? sorted ^ Long.MIN_VALUE : ~sorted;
        return new Scored(Bytes.read(in, in.remaining()), Double.longBitsToDouble(bits));
    }

    /// A score as the value of a member's row.
    static Bytes score(double score) {
        return Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putDouble(score).array());
    }

    static double scoreOf(Bytes value) {
        return value.asBuffer().getDouble();
    }
}
