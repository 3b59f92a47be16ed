package dev.quorate.internal.transaction;

import dev.quorate.internal.transaction.TransactionStatus.Group;
import dev.quorate.internal.transaction.TransactionStatus.Holder;
import dev.quorate.internal.transaction.TransactionStatus.OpenCommit;
import dev.quorate.internal.transaction.TransactionStatus.State;
import dev.quorate.internal.transaction.TransactionStatus.Waiter;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.GroupId;
import dev.quorate.types.SlotSet;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The codec of the reply to `GroupQuery.LockStatus`: a group's holders, waiters and open commits.
public final class LockStatusCodec {

    private static final List<State> STATES = List.of(State.values());

    /// Each list ends after this size: one set of slots can take 32 KiB.
    private static final int LIST_BYTES = 128 << 10;

    private LockStatusCodec() {}

    /// Encodes the reply.
    ///
    /// @param group null if it has nothing to report
    public static Bytes encode(@Nullable Group group) {
        if (group == null) {
            return Bytes.EMPTY;
        }
        BytesWriter out =
                new BytesWriter()
                        .i64(group.id().value())
                        .i32(group.holderCount())
                        .i32(group.waiterCount())
                        .i32(group.openCount())
                        .i64(group.keptBytes());
        write(
                out,
                group.holders(),
                one -> {
                    Grant grant = one.grant();
                    grant.attempt()
                            .writeTo(out.i64(grant.index()).i64(grant.stampMicros()))
                            .i32(grant.number());
                    grant.slots().writeTo(out).choice(STATES, one.state()).i64(one.nanos());
                });
        write(
                out,
                group.waiters(),
                one -> {
                    one.slots().writeTo(out).u8(one.attempt() == null ? 0 : 1);
                    if (one.attempt() != null) {
                        one.attempt().writeTo(out);
                    }
                    out.u8(one.isMove() ? 1 : 0).i64(one.nanos());
                });
        write(
                out,
                group.open(),
                one -> {
                    write(one.attempt().writeTo(out), one.unfinished(), id -> out.i64(id.value()));
                    out.i64(one.nanos());
                });
        return out.finish();
    }

    /// Decodes what [#encode] wrote.
    public static @Nullable Group decode(Bytes reply) {
        if (reply.isEmpty()) {
            return null;
        }
        BytesReader in = new BytesReader(reply);
        return new Group(
                new GroupId(in.i64()),
                in.i32(),
                in.i32(),
                in.i32(),
                in.i64(),
                read(in, LockStatusCodec::holder),
                read(in, LockStatusCodec::waiter),
                read(in, LockStatusCodec::openCommit));
    }

    private static Holder holder(BytesReader in) {
        Grant grant =
                new Grant(
                        in.i64(),
                        in.i64(),
                        Attempt.read(in),
                        in.i32(),
                        LockSet.of(SlotSet.read(in)));
        return new Holder(grant, in.choice(STATES), in.i64());
    }

    private static Waiter waiter(BytesReader in) {
        return new Waiter(
                SlotSet.read(in),
                in.below(2) == 0 ? null : Attempt.read(in),
                in.below(2) == 1,
                in.i64());
    }

    private static OpenCommit openCommit(BytesReader in) {
        return new OpenCommit(Attempt.read(in), read(in, _ -> new GroupId(in.i64())), in.i64());
    }

    private static <T> void write(BytesWriter out, List<T> items, Consumer<T> writer) {
        int end = out.length() + LIST_BYTES;
        for (int i = 0; i < items.size() && out.length() < end; i++) {
            out.u8(1);
            writer.accept(items.get(i));
        }
        out.u8(0);
    }

    private static <T> List<T> read(BytesReader in, Function<BytesReader, T> reader) {
        List<T> items = new ArrayList<>();
        while (in.below(2) == 1) {
            items.add(reader.apply(in));
        }
        return items;
    }
}
