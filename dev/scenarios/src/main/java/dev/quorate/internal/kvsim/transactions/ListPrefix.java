package dev.quorate.internal.kvsim.transactions;

import dev.quorate.internal.types.Hash64;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import java.util.Map;
import java.util.TreeMap;

/// What a client has read of a list of unique numbers.
public record ListPrefix(int length, long hash) {
    static final ListPrefix EMPTY = new ListPrefix(0, 0);

    public ListPrefix with(long number) {
        return new ListPrefix(length + 1, Hash64.of(hash, number));
    }

    static Bytes encode(Map<Integer, ListPrefix> bySlot) {
        BytesWriter out = new BytesWriter();
        bySlot.forEach((slot, prefix) -> out.i32(slot).i32(prefix.length).i64(prefix.hash));
        return out.finish();
    }

    static Map<Integer, ListPrefix> decode(Bytes encoded) {
        Map<Integer, ListPrefix> bySlot = new TreeMap<>();
        for (BytesReader in = new BytesReader(encoded); in.hasMore(); ) {
            bySlot.put(in.i32(), new ListPrefix(in.i32(), in.i64()));
        }
        return bySlot;
    }
}
