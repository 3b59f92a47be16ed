package dev.quorate.internal.kvsim.queries;

import dev.quorate.internal.views.GroupState;
import dev.quorate.query.Budget;
import dev.quorate.query.Formats;
import dev.quorate.query.GatherOperation;
import dev.quorate.query.NodeOperation;
import dev.quorate.query.Round;
import dev.quorate.query.ScanOperation;
import dev.quorate.service.Codec;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardSet;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/// The functions that the scenarios of queries register: each lists the items of a
/// [ViewedListMachine] in another way.
final class ItemQueries {
    static final Codec<List<Long>> ITEMS =
            Formats.of(
                    (out, items) -> items.forEach(out::i64),
                    in -> {
                        List<Long> items = new ArrayList<>();
                        while (in.hasMore()) {
                            items.add(in.i64());
                        }
                        return items;
                    });

    /// The request is ignored, and may be large.
    static final GatherOperation<ViewedListMachine.View, Bytes, List<Long>> GATHER =
            GatherOperation.of(
                    "items",
                    ViewedListMachine.View.class,
                    Formats.BYTES,
                    ITEMS,
                    (view, mask, _, budget) -> view.read(mask, budget),
                    (_, left, right) -> joined(left, right));

    static final GatherOperation<GroupState, Bytes, List<Long>> ON_LANE =
            GatherOperation.of(
                    "items on the lane",
                    GroupState.class,
                    Formats.BYTES,
                    ITEMS,
                    (state, mask, _, _) ->
                            ViewedListMachine.within(
                                    ITEMS.decode(
                                            state.machine().query(Bytes.EMPTY, state.context())),
                                    mask),
                    (_, left, right) -> joined(left, right));

    static final Scan SCAN = new Scan();

    /// Sends each item to the partition of its hash.
    static final Round<Long, Long> SHUFFLE =
            Round.of(
                    "shuffle",
                    Formats.LONG,
                    Formats.LONG,
                    (here, _) -> {
                        here.forEachView(
                                ViewedListMachine.View.class,
                                (view, mask) ->
                                        view.read(mask, here.budget())
                                                .forEach(item -> {
                                                    Bytes row = Formats.LONG.encode(item);
                                                    here.send(here.partitionOf(row), row);
                                                }));
                        return 0L;
                    },
                    Long::sum);

    /// Passes its input to the next partition, and returns how often it has run in this job.
    static final Round<Long, Long> PASS_ON =
            Round.of(
                    "pass on",
                    Formats.LONG,
                    Formats.LONG,
                    (here, _) -> {
                        here.input(0)
                                .forEach(row -> here.send((here.index() + 1) % here.count(), row));
                        return here.state(AtomicLong.class, AtomicLong::new).incrementAndGet();
                    },
                    Math::max);

    static final Echo ECHO = new Echo();

    private ItemQueries() {}

    private static List<Long> joined(List<Long> left, List<Long> right) {
        left.addAll(right);
        return left;
    }

    /// Lists the items in ascending order.
    record Scan() implements ScanOperation<ViewedListMachine.View, Long, Long> {
        @Override
        public String name() {
            return "scan";
        }

        @Override
        public Codec<Long> requests() {
            return Formats.LONG;
        }

        @Override
        public Codec<Long> results() {
            return Formats.LONG;
        }

        @Override
        public Class<ViewedListMachine.View> viewType() {
            return ViewedListMachine.View.class;
        }

        @Override
        public Iterator<Long> run(
                ViewedListMachine.View view, VShardSet mask, Long unused, Budget budget) {
            return view.read(mask, budget).iterator();
        }

        @Override
        public Comparator<Long> order(Long unused) {
            return Comparator.naturalOrder();
        }
    }

    /// Returns its request.
    record Echo() implements NodeOperation<Bytes, Bytes> {
        @Override
        public String name() {
            return "echo";
        }

        @Override
        public Codec<Bytes> requests() {
            return Formats.BYTES;
        }

        @Override
        public Codec<Bytes> results() {
            return Formats.BYTES;
        }

        @Override
        public Bytes run(Bytes request, Budget budget) {
            return request;
        }
    }
}
