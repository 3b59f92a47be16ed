package dev.quorate.internal.transaction;

import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.GroupId;

/// Names a [Grant].
public record GrantId(GroupId group, long index, long attempt, int number) {
    static final int BYTES = 28;

    BytesWriter writeTo(BytesWriter out) {
        return out.i64(group.value()).i64(index).i64(attempt).i32(number);
    }

    static GrantId read(BytesReader in) {
        return new GrantId(new GroupId(in.i64()), in.i64(), in.i64(), in.i32());
    }
}
