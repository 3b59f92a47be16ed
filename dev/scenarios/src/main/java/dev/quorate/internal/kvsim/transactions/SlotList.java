package dev.quorate.internal.kvsim.transactions;

import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The state of one slot of a [SlotListMachine].
public final class SlotList {
    /// An element of the list.
    ///
    /// @param micros log time of the write; 0 if a timer has appended it
    public record Item(long number, long micros) {}

    public final List<Item> items = new ArrayList<>();

    /// Numbers that are appended at a log time.
    final TreeMap<Long, Long> timers = new TreeMap<>();

    /// Numbers that were written ahead of a commit.
    final List<Long> staged = new ArrayList<>();

    ListPrefix prefix(int length) {
        ListPrefix prefix = ListPrefix.EMPTY;
        for (Item item : items.subList(0, Math.min(length, items.size()))) {
            prefix = prefix.with(item.number());
        }
        return prefix;
    }

    static Bytes encode(Map<Integer, SlotList> lists) {
        BytesWriter out = new BytesWriter();
        lists.forEach((slot, list) -> {
            out.i32(slot).i32(list.items.size());
            list.items.forEach(item -> out.i64(item.number()).i64(item.micros()));
            out.i32(list.timers.size());
            list.timers.forEach((micros, number) -> out.i64(micros).i64(number));
            out.i32(list.staged.size());
            list.staged.forEach(out::i64);
        });
        return out.finish();
    }

    static void decode(Bytes encoded, Map<Integer, SlotList> lists) {
        for (BytesReader in = new BytesReader(encoded); in.hasMore(); ) {
            SlotList list = new SlotList();
            lists.put(in.i32(), list);
            for (int left = in.i32(); left > 0; left--) {
                list.items.add(new Item(in.i64(), in.i64()));
            }
            for (int left = in.i32(); left > 0; left--) {
                list.timers.put(in.i64(), in.i64());
            }
            for (int left = in.i32(); left > 0; left--) {
                list.staged.add(in.i64());
            }
        }
    }
}
