package dev.quorate.internal.node.call.body;

import dev.quorate.internal.node.transaction.SlotAccess;
import dev.quorate.internal.read.GroupQuery;
import dev.quorate.internal.transaction.SlotBytes;
import dev.quorate.internal.transaction.SlotQuery;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.SlotSet;
import java.util.ArrayList;
import java.util.List;

/// Asks an application's state machine which slots the commands and queries of one body name (rule
/// H1). No group can refuse a command after the commit, so that is done before it.
final class SlotChecks {
    /// The size of the commands that are checked in one round.
    private static final int ROUND_BYTES = 1 << 20;

    private final SlotAccess access;
    private final List<SlotBytes> unchecked = new ArrayList<>();

    SlotChecks(SlotAccess access) {
        this.access = access;
    }

    /// Reads a query and its slots in one round.
    ///
    /// @throws IllegalArgumentException if it names a vShard that was not locked with its key's
    Bytes read(int slot, Bytes query) {
        List<Bytes> replies =
                access.read(
                        List.of(
                                new SlotBytes(slot, query),
                                slotsOf(slot, /* isQuery= */ true, query)));
        SlotSet locked = SlotSet.ofVShards(access.lockedWith(slot).vshards());
        require("query", replies.getLast(), locked, slot);
        return replies.getFirst();
    }

    /// Adds a command for [#checkCommands].
    void add(int slot, Bytes command) {
        unchecked.add(slotsOf(slot, /* isQuery= */ false, command));
    }

    /// @throws IllegalArgumentException if a command names a slot that was not locked with its
    ///   key's
    void checkCommands() {
        for (int from = 0, to = 0; from < unchecked.size(); from = to) {
            long bytes = unchecked.get(to++).content().length();
            while (to < unchecked.size()
                    && bytes + unchecked.get(to).content().length() <= ROUND_BYTES) {
                bytes += unchecked.get(to++).content().length();
            }
            List<SlotBytes> round = List.copyOf(unchecked.subList(from, to));
            List<Bytes> replies = access.read(round);
            for (int i = 0; i < round.size(); i++) {
                int slot = round.get(i).slot();
                require("command", replies.get(i), access.lockedWith(slot), slot);
            }
        }
    }

    private static SlotBytes slotsOf(int slot, boolean isQuery, Bytes request) {
        return new SlotBytes(
                slot, new GroupQuery.Slots(new SlotQuery.SlotsOf(isQuery, request)).encode());
    }

    private static void require(String kind, Bytes reply, SlotSet locked, int slot) {
        SlotSet others = SlotSet.read(new BytesReader(reply)).minus(locked);
        if (!others.isEmpty()) {
            throw new IllegalArgumentException(
                    "a %s for a key of slot %d also names slot %d: send one %s for each key"
                            .formatted(kind, slot, others.first(), kind));
        }
    }
}
