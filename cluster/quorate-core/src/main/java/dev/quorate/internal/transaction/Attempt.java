package dev.quorate.internal.transaction;

import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;

/// One try of a coordinator to commit one or more transactions.
///
/// @param id random
/// @param home the vShard whose owner decides
/// @param limitMicros log time after which it cannot commit
/// @param readMillis how long writers must wait for its grants if it only reads; 0 if it writes
public record Attempt(
        long id, NodeId coordinator, Age age, VShardId home, long limitMicros, int readMillis) {
    /// Whether its grants are write grants.
    public boolean writes() {
        return readMillis == 0;
    }

    BytesWriter writeTo(BytesWriter out) {
        return out.i64(id)
                .i64(coordinator.value())
                .i64(age.micros())
                .i64(age.tieBreaker())
                .i32(home.value())
                .i64(limitMicros)
                .i32(readMillis);
    }

    static Attempt read(BytesReader in) {
        return new Attempt(
                in.i64(),
                new NodeId(in.i64()),
                new Age(in.i64(), in.i64()),
                new VShardId(in.i32()),
                in.i64(),
                in.i32());
    }

    @Override
    public String toString() {
        return "transaction %016x of %s".formatted(id, coordinator);
    }
}
