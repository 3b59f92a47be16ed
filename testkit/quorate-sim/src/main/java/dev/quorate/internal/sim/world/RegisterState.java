package dev.quorate.internal.sim.world;

import dev.quorate.api.StateMachine.Command;
import dev.quorate.api.StateMachineFactory;
import dev.quorate.api.StateScan;
import dev.quorate.internal.session.StateOwner;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The state of a [dev.quorate.internal.sim.RegisterMachine] at one log position: numbered
/// registers that hold numbers, 0 at first, and numbered lists of numbers, empty at first. Lists
/// keep their history: a query can ask for a list as of an earlier log time.
public final class RegisterState {
    /// A register that no client uses, in which a fault lets replicas differ. Not part of
    /// [#hash()].
    public static final long STRAY = 1_000;

    private static final byte WRITE = 1;
    private static final byte COMPARE_AND_SET = 2;
    private static final byte APPEND = 3;
    private static final byte WHOLE_LIST = 4;
    private static final byte NEWER_WRITE = 5;
    private static final long[] NOTHING = {};
    private static final Bytes MALFORMED = Bytes.utf8("malformed");

    private final TreeMap<Long, Long> registers = new TreeMap<>();

    /// The numbers of each list, each followed by the log time of its append.
    private final TreeMap<Long, long[]> lists = new TreeMap<>();

    private final TreeMap<Bytes, Bytes> remembered =
            new TreeMap<>((a, b) -> a.asBuffer().compareTo(b.asBuffer()));
    private long index;
    private long stampMicros;
    private long ticks;
    private boolean wantsTick;

    /// The command that writes `value` to a register. Its result is the previous value.
    public static Bytes write(long register, long value) {
        return Bytes.wrap(
                ByteBuffer.allocate(17).put(WRITE).putLong(register).putLong(value).array());
    }

    /// The command in the form of newer builds; only [#write] has another form there.
    static Bytes inNewerForm(Bytes command) {
        byte[] bytes = command.toByteArray();
        bytes[0] = bytes[0] == WRITE ? NEWER_WRITE : bytes[0];
        return Bytes.wrap(bytes);
    }

    /// The lowest cluster version that allows the command in a log, as far as the build knows.
    public static int versionOf(Bytes command, int build) {
        if (command.isEmpty() || command.at(0) != NEWER_WRITE) {
            return World.OLD_BUILD;
        }
        return build < World.NEW_BUILD ? StateMachineFactory.UNKNOWN_VERSION : World.NEW_BUILD;
    }

    /// The command that writes `value` to a register if it holds `expected`. Its result is the
    /// previous value.
    public static Bytes compareAndSet(long register, long expected, long value) {
        return Bytes.wrap(
                ByteBuffer.allocate(25)
                        .put(COMPARE_AND_SET)
                        .putLong(register)
                        .putLong(expected)
                        .putLong(value)
                        .array());
    }

    /// The command that appends `value` to a list. Its result is the previous length.
    public static Bytes append(long list, long value) {
        return Bytes.wrap(ByteBuffer.allocate(17).put(APPEND).putLong(list).putLong(value).array());
    }

    /// The query for a whole list. Its result has eight bytes per number.
    public static Bytes wholeList(long list) {
        return Bytes.wrap(ByteBuffer.allocate(9).put(WHOLE_LIST).putLong(list).array());
    }

    public static long[] numbers(Bytes bytes) {
        long[] numbers = new long[bytes.length() / Long.BYTES];
        bytes.asBuffer().asLongBuffer().get(numbers);
        return numbers;
    }

    private static Bytes numbers(long[] values) {
        ByteBuffer out = ByteBuffer.allocate(values.length * Long.BYTES);
        out.asLongBuffer().put(values);
        return Bytes.wrap(out.array());
    }

    public static Bytes number(long value) {
        return Bytes.wrap(ByteBuffer.allocate(8).putLong(value).array());
    }

    public static long number(Bytes bytes) {
        return bytes.asBuffer().getLong();
    }

    /// Applies a command, and returns its result.
    ///
    /// @throws IllegalStateException if the command is out of order
    public Bytes apply(Command command) {
        if (command.index() <= index || command.stampMicros() <= stampMicros) {
            throw new IllegalStateException(
                    "entry %d at %d µs after entry %d at %d µs"
                            .formatted(command.index(), command.stampMicros(), index, stampMicros));
        }
        index = command.index();
        stampMicros = command.stampMicros();
        command.forget().forEach(remembered::remove);
        Bytes result = run(command);
        Bytes name = command.rememberAs();
        if (name != null) {
            remembered.put(name, result);
        }
        return result;
    }

    private Bytes run(Command command) {
        if (command.command().isEmpty()) {
            ticks++;
            wantsTick = false;
            return Bytes.EMPTY;
        }
        wantsTick = true;
        ByteBuffer in = command.command().asBuffer();
        byte kind = in.get();
        if ((kind == WRITE || kind == NEWER_WRITE) && in.remaining() == 16) {
            return set(in.getLong(), in.getLong());
        }
        if (kind == APPEND && in.remaining() == 16) {
            return added(in.getLong(), in.getLong());
        }
        if (kind == COMPARE_AND_SET && in.remaining() == 24) {
            long register = in.getLong();
            long expected = in.getLong();
            return read(register) == expected
                    ? set(register, in.getLong())
                    : number(read(register));
        }
        if (kind == RegisterShards.LOAD) {
            RegisterShards.load(command.command(), this);
            return Bytes.EMPTY;
        }
        return kind == RegisterShards.REMOVE && in.remaining() == 8
                ? removed(in.getLong())
                : MALFORMED;
    }

    /// Removes a list, or the register if there is no list.
    ///
    /// @return empty if nothing is left
    private Bytes removed(long number) {
        if (lists.remove(number) == null) {
            registers.remove(number);
        }
        boolean isEmpty = !registers.containsKey(number);
        return isEmpty ? Bytes.EMPTY : number(1);
    }

    /// Replaces a register or a list by what [#content] has returned.
    public void replace(boolean isList, long number, long[] values) {
        if (isList) {
            lists.remove(number);
        } else {
            registers.remove(number);
        }
        if (isList && values.length > 0) {
            lists.put(number, values);
        } else if (values.length > 0) {
            registers.put(number, values[0]);
        }
    }

    /// The value of a register, or a list with its log times; empty if it was never written.
    public long[] content(boolean isList, long number) {
        if (isList) {
            return list(number);
        }
        Long value = registers.get(number);
        return value == null ? NOTHING : new long[] {value};
    }

    private Bytes added(long list, long value) {
        long[] before = list(list);
        // not changed in place, because copies of the state share the array
        long[] after = Arrays.copyOf(before, before.length + 2);
        after[before.length] = value;
        after[before.length + 1] = stampMicros;
        lists.put(list, after);
        return number(before.length / 2);
    }

    private long[] list(long list) {
        return lists.getOrDefault(list, NOTHING);
    }

    /// Answers a query for a register, or for a whole list.
    public Bytes answer(Bytes query) {
        ByteBuffer in = query.asBuffer();
        if (in.remaining() == 9 && in.get() == WHOLE_LIST) {
            return numbers(valuesOf(in.getLong()));
        }
        return query.length() == Long.BYTES ? number(read(number(query))) : MALFORMED;
    }

    private long[] valuesOf(long list) {
        long[] all = list(list);
        long[] values = new long[all.length / 2];
        for (int i = 0; i < values.length; i++) {
            values[i] = all[2 * i];
        }
        return values;
    }

    public long read(long register) {
        return registers.getOrDefault(register, 0L);
    }

    public long index() {
        return index;
    }

    /// Log time of the next tick, half a second after the last command.
    public long tickAtMicros() {
        return wantsTick ? stampMicros + 500_000 : Long.MAX_VALUE;
    }

    /// Records that no later entry up to `last` is a command for this machine.
    public void skipTo(long last) {
        index = Math.max(index, last);
    }

    /// Hash of the state without its log position, which also depends on entries that are not for
    /// this machine.
    public long hash() {
        long sum = stampMicros * 31 + ticks;
        sum *= 31;
        for (Map.Entry<Bytes, Bytes> row : remembered.entrySet()) {
            sum += StateOwner.isOne(row.getKey()) ? 0 : row.hashCode();
        }
        for (Map.Entry<Long, long[]> list : lists.entrySet()) {
            sum = sum * 31 + list.getKey();
            sum = sum * 31 + Arrays.hashCode(list.getValue());
        }
        return sum * 31
                + registers.headMap(STRAY).hashCode()
                + registers.tailMap(STRAY + 1).hashCode();
    }

    /// The registers and lists, for a comparison with other replicas.
    public List<StateScan.Row> rows() {
        List<StateScan.Row> rows = new ArrayList<>();
        registers.forEach((id, value) ->
                rows.add(
                        new StateScan.Row(new VShardId(id.intValue()), number(id), number(value))));
        lists.forEach((id, values) ->
                rows.add(
                        new StateScan.Row(
                                new VShardId(id.intValue()), wholeList(id), numbers(values))));
        return rows;
    }

    public Map<Bytes, Bytes> remembered() {
        return remembered;
    }

    /// Encodes the whole state.
    public byte[] encode() {
        int bytes = 8 * 3 + 1 + 4 + registers.size() * 16 + 4 + 4;
        for (long[] list : lists.values()) {
            bytes += Long.BYTES + Integer.BYTES + list.length * Long.BYTES;
        }
        for (Map.Entry<Bytes, Bytes> row : remembered.entrySet()) {
            bytes += 8 + row.getKey().length() + row.getValue().length();
        }
        ByteBuffer out = ByteBuffer.allocate(bytes);
        out.putLong(index).putLong(stampMicros).putLong(ticks).put((byte) (wantsTick ? 1 : 0));
        out.putInt(registers.size());
        registers.forEach((register, value) -> out.putLong(register).putLong(value));
        out.putInt(lists.size());
        lists.forEach((list, values) -> {
            out.putLong(list).putInt(values.length);
            for (long value : values) {
                out.putLong(value);
            }
        });
        out.putInt(remembered.size());
        remembered.forEach((name, result) -> {
            out.putInt(name.length()).putInt(result.length());
            name.writeTo(out);
            result.writeTo(out);
        });
        return out.array();
    }

    /// Decodes the result of [#encode()].
    public static RegisterState decode(byte[] encoded) {
        ByteBuffer in = ByteBuffer.wrap(encoded);
        RegisterState state = new RegisterState();
        state.index = in.getLong();
        state.stampMicros = in.getLong();
        state.ticks = in.getLong();
        state.wantsTick = in.get() == 1;
        for (int left = in.getInt(); left > 0; left--) {
            state.registers.put(in.getLong(), in.getLong());
        }
        for (int left = in.getInt(); left > 0; left--) {
            long list = in.getLong();
            long[] values = new long[in.getInt()];
            for (int i = 0; i < values.length; i++) {
                values[i] = in.getLong();
            }
            state.lists.put(list, values);
        }
        for (int left = in.getInt(); left > 0; left--) {
            int nameLength = in.getInt();
            int resultLength = in.getInt();
            state.remembered.put(Bytes.read(in, nameLength), Bytes.read(in, resultLength));
        }
        return state;
    }

    public RegisterState copy() {
        RegisterState copy = new RegisterState();
        copy.registers.putAll(registers);
        copy.lists.putAll(lists);
        copy.remembered.putAll(remembered);
        copy.index = index;
        copy.stampMicros = stampMicros;
        copy.ticks = ticks;
        copy.wantsTick = wantsTick;
        return copy;
    }

    private Bytes set(long register, long value) {
        Long before = registers.put(register, value);
        return number(before == null ? 0 : before);
    }
}
