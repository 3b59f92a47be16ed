package dev.quorate.entities.machine;

import dev.quorate.api.MaskedReader;
import dev.quorate.entity.wire.EntityRequest;
import dev.quorate.entity.wire.EntityRequest.Call;
import dev.quorate.entity.wire.EntityResult;
import dev.quorate.kv.engine.RowOrder;
import dev.quorate.kv.keyspace.EntityHead;
import dev.quorate.kv.keyspace.EntityName;
import dev.quorate.kv.keyspace.Rows;
import dev.quorate.kv.machine.FrozenRows;
import dev.quorate.query.Budget;
import dev.quorate.types.Bytes;
import dev.quorate.types.SlotSet;
import dev.quorate.types.VShardSet;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The entities of a group at one moment, for snapshots and for reads of all keys. Thread-safe.
public final class FrozenEntities implements MaskedReader, AutoCloseable {
    /// Limits of the heads that one scan of the engine returns.
    private static final int PAGE_ROWS = 256;

    private static final int PAGE_BYTES = 1 << 20;
    private static final EntityResult NOTHING = new EntityResult.Value(Bytes.utf8("null"));

    private final Handlers handlers;
    private final FrozenRows frozen;

    FrozenEntities(Handlers handlers, FrozenRows frozen) {
        this.handlers = handlers;
        this.frozen = frozen;
    }

    @Override
    public Bytes read(Bytes query, SlotSet mask) {
        Call call = callIn(query);
        return Handlers.unlessUnsupported(() ->
                        handlers.execute(
                                call,
                                handlers.open(
                                        call,
                                        frozen.view(),
                                        frozen.rows(),
                                        frozen.status().stampMicros()),
                                Handlers.Place.COPY))
                .encode();
    }

    private static Call callIn(Bytes query) {
        if (EntityRequest.isOne(query) && EntityRequest.decode(query) instanceof Call call) {
            return call;
        }
        throw new IllegalArgumentException("this node hosts entities: use ask, instead of bytes");
    }

    /// Asks each entity of the call's type in some vShards.
    Iterator<Map.Entry<String, Bytes>> askEach(Bytes query, VShardSet mask, Budget budget) {
        return new Results(callIn(query), mask, budget);
    }

    private final class Results implements Iterator<Map.Entry<String, Bytes>> {
        private final Call call;
        private final VShardSet mask;
        private final Budget budget;
        private final ArrayDeque<Map.Entry<Bytes, Bytes>> heads = new ArrayDeque<>();
        private int vshard;

        /// Where the present vShard continues; null at its start.
        private @Nullable Bytes from;

        private long pageBytes;
        private Map.@Nullable Entry<String, Bytes> next;

        Results(Call call, VShardSet mask, Budget budget) {
            this.call = call;
            this.mask = mask;
            this.budget = budget;
            vshard = mask.next(0);
        }

        @Override
        public boolean hasNext() {
            while (next == null && (vshard >= 0 || !heads.isEmpty())) {
                budget.check();
                if (heads.isEmpty()) {
                    readPage();
                } else {
                    ask(heads.remove());
                }
            }
            return next != null;
        }

        private void readPage() {
            // the type ends with a zero byte
            Bytes start =
                    from == null
                            ? frozen.rows()
                                    .entityFrom(vshard, EntityName.of(call.type(), "").encode())
                            : from;
            from = null;
            pageBytes = 0;
            frozen.view()
                    .scan(
                            start,
                            frozen.rows().entityFrom(vshard, Bytes.utf8(call.type() + "\1")),
                            (row, head) -> {
                                heads.add(Map.entry(row, head));
                                pageBytes += head.length();
                                from =
                                        heads.size() < PAGE_ROWS && pageBytes < PAGE_BYTES
                                                ? null
                                                : RowOrder.after(row);
                                return from == null;
                            });
            vshard = from == null ? mask.next(vshard + 1) : vshard;
        }

        private void ask(Map.Entry<Bytes, Bytes> head) {
            EntityName name = Rows.entityOf(head.getKey());
            EntityResult result =
                    Handlers.unlessUnsupported(() ->
                            handlers.execute(
                                    call,
                                    new ReadHandle(
                                            handlers.type(call.type()),
                                            name,
                                            EntityHead.decode(head.getValue()),
                                            frozen.view(),
                                            frozen.rows(),
                                            frozen.status().stampMicros()),
                                    Handlers.Place.COPY));
            next = result.equals(NOTHING) ? null : Map.entry(name.name().toUtf8(), result.encode());
        }

        @Override
        public Map.Entry<String, Bytes> next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            Map.Entry<String, Bytes> found = Objects.requireNonNull(next);
            next = null;
            return found;
        }
    }

    @Override
    public void close() {
        frozen.close();
    }
}
