package dev.quorate.internal.entities;

import dev.quorate.api.MaskedReader;
import dev.quorate.internal.entity.wire.EntityPage;
import dev.quorate.internal.entity.wire.EntityRequest;
import dev.quorate.internal.entity.wire.EntityRequest.Call;
import dev.quorate.internal.entity.wire.ErasedKeys;
import dev.quorate.internal.rows.engine.RowOrder;
import dev.quorate.internal.rows.keyspace.EntityHead;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.internal.rows.keyspace.Rows;
import dev.quorate.internal.rows.machine.FrozenRows;
import dev.quorate.query.Budget;
import dev.quorate.types.Bytes;
import dev.quorate.types.SlotSet;
import dev.quorate.types.VShardSet;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The entities of a group at one moment, for snapshots and for reads of all keys. Thread-safe.
public class FrozenEntities implements MaskedReader, AutoCloseable {
    /// Limits of the heads that one scan of the engine returns.
    private static final int PAGE_ROWS = 256;

    private static final int PAGE_BYTES = 1 << 20;

    private final Handlers handlers;
    private final DetachedCalls detached;
    private final FrozenRows frozen;

    final EntityMachine machine;
    private final long micros;
    // this object, and the detached handlers that read it
    private final AtomicInteger users = new AtomicInteger(1);

    /// @param micros the time of its reads
    FrozenEntities(
            EntityMachine machine,
            Handlers handlers,
            DetachedCalls detached,
            FrozenRows frozen,
            long micros) {
        this.detached = detached;
        this.machine = machine;
        this.handlers = handlers;
        this.frozen = frozen;
        this.micros = micros;
    }

    /// Takes over a view that was just opened.
    protected FrozenEntities(FrozenEntities opened) {
        this(opened.machine, opened.handlers, opened.detached, opened.frozen, opened.micros);
    }

    /// The rows, until the view is closed.
    public final FrozenRows rows() {
        return frozen;
    }

    /// Called when the last user has closed the view.
    protected void released() {}

    /// Only on the group's lane.
    @Override
    public Bytes read(Bytes query, SlotSet mask) {
        return machine.read(
                callIn(query),
                frozen.view(),
                frozen.rows(),
                this::share,
                micros,
                Handlers.Place.COPY);
    }

    private LaneCall.View share() {
        users.incrementAndGet();
        return new LaneCall.View(frozen.view(), this::close);
    }

    private static Call callIn(Bytes query) {
        if (EntityRequest.isOne(query) && EntityRequest.decode(query) instanceof Call call) {
            return call;
        }
        throw new IllegalArgumentException("this node hosts entities: use ask, instead of bytes");
    }

    /// Asks each entity of the call's type in some vShards.
    Iterator<Map.Entry<String, Bytes>> askEach(Bytes query, VShardSet mask, Budget budget) {
        Call call = callIn(query);
        ScanCalls calls = new ScanCalls(handlers, detached, call, frozen, micros);
        return new Results(call.type(), heads -> calls.ask(heads, budget), mask, budget);
    }

    EntityPage page(VShardSet mask, EntityPage.Selection which, Budget budget) {
        return new PageReader(frozen, handlers.type(which.type()), which, budget).read(mask);
    }

    ErasedKeys.Found erasable(VShardSet mask, ErasedKeys.Search search, Budget budget) {
        return new ErasureSearch(frozen, search, budget).read(mask);
    }

    /// Gives what is listed for a head.
    interface Listing {
        /// The encoded value; `heads` reads further ones.
        Bytes of(EntityName name, EntityHead head, Function<EntityName, EntityHead> heads);
    }

    private EntityHead head(EntityName name) {
        return EntityHead.decode(frozen.view().get(frozen.rows().entity(name)));
    }

    /// Lists the heads of a type, without its classes.
    Iterator<Map.Entry<String, Bytes>> list(
            String type, Listing valueOf, VShardSet mask, Budget budget) {
        return new Results(
                type,
                heads -> {
                    Map.Entry<Bytes, Bytes> head = heads.remove();
                    EntityName name = Rows.entityOf(head.getKey());
                    return List.of(
                            Map.entry(
                                    name.key(),
                                    valueOf.of(
                                            name, EntityHead.decode(head.getValue()), this::head)));
                },
                mask,
                budget);
    }

    /// Lists the values of a stored type that this program cannot read, each with the sentence.
    Iterator<Map.Entry<String, Bytes>> unreadable(String type, VShardSet mask, Budget budget) {
        return new Results(
                type,
                heads -> {
                    Map.Entry<Bytes, Bytes> head = heads.remove();
                    EntityName name = Rows.entityOf(head.getKey());
                    List<Map.Entry<String, Bytes>> found = new ArrayList<>();
                    StoredValue.visit(
                            name,
                            EntityHead.decode(head.getValue()),
                            frozen.view(),
                            frozen.rows(),
                            value -> {
                                budget.check();
                                String failure = value.failureIn(handlers);
                                // one element stands for its collection
                                return failure.isEmpty()
                                        || !found.add(Map.entry(name.key(), Bytes.utf8(failure)));
                            });
                    return found;
                },
                mask,
                budget);
    }

    private interface Visitor {
        /// Takes at least one head, and returns the rows for those that it has taken.
        List<Map.Entry<String, Bytes>> visit(Queue<Map.Entry<Bytes, Bytes>> heads);
    }

    private final class Results implements Iterator<Map.Entry<String, Bytes>> {
        private final String type;
        private final Visitor visitor;
        private final VShardSet mask;
        private final Budget budget;
        private final ArrayDeque<Map.Entry<Bytes, Bytes>> heads = new ArrayDeque<>();
        private int vshard;

        /// Where the present vShard continues; null at its start.
        private @Nullable Bytes from;

        private long pageBytes;
        private final Queue<Map.Entry<String, Bytes>> found = new ArrayDeque<>();

        Results(String type, Visitor visitor, VShardSet mask, Budget budget) {
            this.type = type;
            this.visitor = visitor;
            this.mask = mask;
            this.budget = budget;
            vshard = mask.next(0);
        }

        @Override
        public boolean hasNext() {
            while (found.isEmpty() && (vshard >= 0 || !heads.isEmpty())) {
                budget.check();
                if (heads.isEmpty()) {
                    readPage();
                } else {
                    found.addAll(visitor.visit(heads));
                }
            }
            return !found.isEmpty();
        }

        private void readPage() {
            // the type ends with a zero byte
            Bytes start =
                    from == null
                            ? frozen.rows().entityFrom(vshard, EntityName.of(type, "").encode())
                            : from;
            from = null;
            pageBytes = 0;
            frozen.view()
                    .scan(
                            start,
                            frozen.rows().entityFrom(vshard, Bytes.utf8(type + "\1")),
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

        @Override
        public Map.Entry<String, Bytes> next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            return found.remove();
        }
    }

    @Override
    public void close() {
        if (users.decrementAndGet() == 0) {
            frozen.close();
            released();
        }
    }
}
