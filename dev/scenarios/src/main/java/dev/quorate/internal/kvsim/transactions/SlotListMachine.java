package dev.quorate.internal.kvsim.transactions;

import dev.quorate.api.TransactionStep;
import dev.quorate.api.TransactionalStateMachine;
import dev.quorate.internal.machine.LockedSlots;
import dev.quorate.internal.sim.Prng;
import dev.quorate.internal.sim.StoredMachine;
import dev.quorate.internal.types.Hash64;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.KeySlot;
import dev.quorate.types.SlotSet;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// A machine for the scenarios of transactions: each slot has a list, to which commands, timers and
/// transactions append unique numbers.
public class SlotListMachine implements StoredMachine, TransactionalStateMachine {
    private static final List<Op> OPS = List.of(Op.values());

    /// The kinds of commands.
    public enum Op {
        /// Appends the number, and returns the lists as they were.
        APPEND,
        /// Appends it after as many microseconds as the argument says.
        APPEND_LATER,
        /// Replaces everything from the argument's position on: a write that ignored the lock is
        /// lost.
        OVERWRITE,
        STAGE,
        UNSTAGE,
        STEP,
        LOAD,
        REMOVE;

        public Bytes command(SlotSet slots, long number, int argument) {
            return begin(slots).i64(number).i32(argument).finish();
        }

        private BytesWriter begin(SlotSet slots) {
            return slots.writeTo(new BytesWriter().choice(OPS, this));
        }
    }

    public final TreeMap<Integer, SlotList> lists = new TreeMap<>();
    private final TreeMap<Bytes, Bytes> kept = new TreeMap<>(Bytes::compareUnsigned);
    private LockedSlots locked = new LockedSlots(List.of());
    private Bytes saved = snapshot();
    private long savedIndex;
    private long appliedIndex;

    /// The query that returns the [ListPrefix] of each slot.
    static Bytes reading(SlotSet slots) {
        return slots.writeTo(new BytesWriter()).finish();
    }

    @Override
    public List<Bytes> apply(List<Command> commands) {
        List<Bytes> results = new ArrayList<>();
        for (Command command : commands) {
            command.forget().forEach(kept::remove);
            runTimers(command.stampMicros());
            results.add(
                    command.command().isEmpty()
                            ? Bytes.EMPTY
                            : execute(command.command(), command.stampMicros()));
            if (command.rememberAs() != null) {
                kept.put(command.rememberAs(), results.getLast());
            }
            appliedIndex = command.index();
        }
        return results;
    }

    private void runTimers(long micros) {
        lists.forEach((slot, list) -> {
            while (!list.timers.isEmpty()
                    && list.timers.firstKey() <= Math.min(micros, locked.sinceMicros(slot))) {
                list.items.add(new SlotList.Item(list.timers.pollFirstEntry().getValue(), 0));
            }
        });
    }

    @Override
    public long tickAtMicros() {
        long first = Long.MAX_VALUE;
        for (Map.Entry<Integer, SlotList> one : lists.entrySet()) {
            if (!one.getValue().timers.isEmpty() && !locked.slots().contains(one.getKey())) {
                first = Math.min(first, one.getValue().timers.firstKey());
            }
        }
        return first;
    }

    private Bytes execute(Bytes command, long micros) {
        BytesReader in = new BytesReader(command);
        Op op = in.choice(OPS);
        SlotSet slots = SlotSet.read(in);
        Bytes result = op == Op.APPEND ? read(slots) : Bytes.EMPTY;
        switch (op) {
            case APPEND -> {
                SlotList.Item item = new SlotList.Item(in.i64(), micros);
                Arrays.stream(slots.toArray()).forEach(slot -> list(slot).items.add(item));
            }
            case APPEND_LATER -> {
                long number = in.i64();
                list(slots.first()).timers.put(micros + in.i32(), number);
            }
            case OVERWRITE -> {
                long number = in.i64();
                List<SlotList.Item> items = list(slots.first()).items;
                items.subList(Math.min(in.i32(), items.size()), items.size()).clear();
                items.add(new SlotList.Item(number, micros));
            }
            case STAGE -> list(slots.first()).staged.add(in.i64());
            case UNSTAGE -> {
                if (!list(slots.first()).staged.remove(in.i64())) {
                    throw new IllegalStateException("a staged row is missing");
                }
            }
            case STEP -> step(TransactionStep.read(in), micros);
            case LOAD -> load(in);
            case REMOVE -> lists.keySet().removeIf(slots::contains);
        }
        return result;
    }

    private void step(TransactionStep step, long micros) {
        if (step.timeMicros() > micros) {
            throw new IllegalStateException("an entry is stamped before its transaction's time");
        }
        step.writes().forEach(write -> execute(write, step.timeMicros()));
        step.keep().forEach(row -> kept.put(row.name(), row.result()));
        locked.apply(step, micros);
    }

    private SlotList list(int slot) {
        return lists.computeIfAbsent(slot, _ -> new SlotList());
    }

    private Bytes read(SlotSet slots) {
        Map<Integer, ListPrefix> found = new TreeMap<>();
        for (int slot : slots.toArray()) {
            found.put(slot, lists.getOrDefault(slot, new SlotList()).prefix(Integer.MAX_VALUE));
        }
        return ListPrefix.encode(found);
    }

    @Override
    public Bytes query(Bytes query, QueryContext context) {
        return read(slotsOfQuery(query));
    }

    @Override
    public SlotSet slotsOf(Bytes command) {
        BytesReader in = new BytesReader(command);
        in.u8();
        return SlotSet.read(in);
    }

    @Override
    public SlotSet slotsOfQuery(Bytes query) {
        return SlotSet.read(new BytesReader(query));
    }

    @Override
    public Bytes transacting(TransactionStep step) {
        return step.writeTo(Op.STEP.begin(SlotSet.NONE)).finish();
    }

    @Override
    public StoredMachine copy() {
        SlotListMachine durable = empty();
        durable.replace(savedIndex, saved);
        return durable;
    }

    /// Another machine of this class.
    public SlotListMachine empty() {
        return new SlotListMachine();
    }

    @Override
    public Copy copy(VShardId vshard) {
        int first = vshard.value() * KeySlot.PER_VSHARD;
        return new Copy() {
            private Bytes sent = Bytes.EMPTY;

            @Override
            public Piece next(int bytesMax) {
                Bytes before = sent;
                sent = SlotList.encode(lists.subMap(first, first + KeySlot.PER_VSHARD));
                return new Piece(sent.equals(before) ? Bytes.EMPTY : sent, /* isLast= */ true);
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public Bytes loading(Bytes piece, List<Remembered> results) {
        return write(Op.LOAD.begin(SlotSet.NONE), piece, results);
    }

    @Override
    public Bytes removing(VShardId vshard) {
        return Op.REMOVE.begin(SlotSet.ofVShards(List.of(vshard))).finish();
    }

    private static Bytes write(BytesWriter out, Bytes data, List<Remembered> rows) {
        out.bytes(data);
        rows.forEach(row -> out.bytes(row.name()).bytes(row.result()));
        return out.finish();
    }

    private void load(BytesReader in) {
        SlotList.decode(in.bytes(), lists);
        while (in.hasMore()) {
            kept.put(in.bytes(), in.bytes());
        }
    }

    @Override
    public final List<Remembered> remembered() {
        return kept.entrySet().stream()
                .map(row -> new Remembered(row.getKey(), row.getValue()))
                .toList();
    }

    private Bytes snapshot() {
        return write(new BytesWriter(), SlotList.encode(lists), remembered());
    }

    @Override
    public Checkpoint checkpoint() {
        byte[] content = snapshot().toByteArray();
        return new Checkpoint() {
            @Override
            public void writeTo(SnapshotWriter out) {
                out.write(content, 0, content.length);
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public void restore(long index, SnapshotReader in) {
        BytesWriter all = new BytesWriter();
        byte[] piece = new byte[1024];
        for (int read = 0; read >= 0; read = in.read(piece, 0, piece.length)) {
            all.raw(piece, read);
        }
        replace(index, all.finish());
    }

    private void replace(long index, Bytes snapshot) {
        lists.clear();
        kept.clear();
        load(new BytesReader(snapshot));
        locked = new LockedSlots(remembered());
        saved = snapshot;
        savedIndex = index;
        appliedIndex = index;
    }

    @Override
    public void destroy() {
        replace(0, new SlotListMachine().saved);
    }

    @Override
    public void flush() {
        saved = snapshot();
        savedIndex = appliedIndex;
    }

    @Override
    public long durableApplied() {
        return savedIndex;
    }

    @Override
    public StoredMachine crashed(Prng random) {
        return copy();
    }

    @Override
    public boolean hasToLose() {
        return appliedIndex > savedIndex;
    }

    @Override
    public long stateHash() {
        return Hash64.of(snapshot());
    }

    @Override
    public void close() {}
}
