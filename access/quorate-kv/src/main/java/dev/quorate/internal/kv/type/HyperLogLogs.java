package dev.quorate.internal.kv.type;

import static dev.quorate.internal.listener.request.CommandFlag.DENYOOM;
import static dev.quorate.internal.listener.request.CommandFlag.FAST;
import static dev.quorate.internal.types.ClusterVersion.V4;

import dev.quorate.internal.listener.request.CommandDefinition;
import dev.quorate.internal.listener.request.CommandFamily;
import dev.quorate.internal.listener.request.CommandGroup;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.rows.keyspace.Cell;
import dev.quorate.internal.rows.keyspace.KeyEvent;
import dev.quorate.internal.rows.keyspace.RefusedWrite;
import dev.quorate.types.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Executes the commands that estimate the number of distinct elements.
public final class HyperLogLogs {
    private static final CommandFamily<CallHandler<HyperLogLogs>> FAMILY =
            new CommandFamily<>(CommandGroup.HYPERLOGLOG);

    /// The definitions of these commands.
    public static final List<CommandDefinition<CallHandler<HyperLogLogs>>> COMMANDS =
            List.of(
                    FAMILY.write("pfadd", -2, DENYOOM, FAST)
                            .key(1)
                            .since(V4)
                            .emits(KeyEvent.PFADD)
                            .doc("2.8.9", "O(1)", "Adds elements to a HyperLogLog.")
                            .runs(HyperLogLogs::add),
                    FAMILY.read("pfcount", -2)
                            .keys(1, -1)
                            .since(V4)
                            .doc(
                                    "2.8.9",
                                    "O(N)",
                                    "Estimates the number of distinct elements in HyperLogLogs.")
                            .runs(HyperLogLogs::count),
                    FAMILY.write("pfmerge", -2, DENYOOM)
                            .keys(1, -1)
                            .since(V4)
                            .emits(KeyEvent.PFADD)
                            .doc("2.8.9", "O(N)", "Adds the elements of HyperLogLogs to another.")
                            .runs(HyperLogLogs::merge));

    private final Invocation call;
    private final Registers registers = new Registers();

    public HyperLogLogs(Invocation call) {
        this.call = call;
    }

    private Reply add() {
        Bytes key = call.words().next();
        Cell old = read(key);
        boolean hasChanged = old == null;
        for (Bytes element : call.words().rest()) {
            hasChanged |= registers.add(element);
        }
        if (hasChanged) {
            store(key, old);
        }
        return new Reply.Int(hasChanged ? 1 : 0);
    }

    private Reply count() {
        call.words().rest().forEach(this::read);
        return new Reply.Int(registers.estimate());
    }

    private Reply merge() {
        Bytes target = call.words().next();
        Cell old = read(target);
        call.words().rest().forEach(this::read);
        store(target, old);
        return Reply.OK;
    }

    /// Merges a key into the registers, and returns it.
    private @Nullable Cell read(Bytes key) {
        call.keys().work().check();
        Cell cell = call.keys().live(key, call.now());
        if (Cell.isNoString(cell)) {
            throw new RefusedWrite(((Reply.AnyError) Elements.WRONG_TYPE).text());
        }
        if (cell != null) {
            registers.merge(StringValue.whole(call.keys(), key, cell));
        }
        return cell;
    }

    private void store(Bytes key, @Nullable Cell old) {
        call.keys()
                .put(
                        key,
                        new Cell(
                                registers.encode(), old == null ? Cell.NEVER : old.expiryMicros()));
    }
}
