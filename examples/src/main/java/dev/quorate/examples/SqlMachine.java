package dev.quorate.examples;

import dev.quorate.api.MaskedReader;
import dev.quorate.api.TransactionStep;
import dev.quorate.api.TransactionalStateMachine;
import dev.quorate.api.Viewable;
import dev.quorate.service.Services;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import dev.quorate.types.SlotSet;
import dev.quorate.types.VShardId;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// The state machine of a [SqlDatabase]: texts by key, for the rows and index entries of
/// [IndexedTable]s. It passes all other commands to the machine of the service [TableRows], which
/// also keeps the results of sessions and the rows of locks.
final class SqlMachine implements TransactionalStateMachine, Viewable<SqlMachine.Cells> {
    // first bytes that services do not use
    private static final byte PUT = 'P';
    private static final byte GET = 'G';
    private static final byte SCAN = 'S';
    private static final byte STEP = 'T';
    private static final byte SAVED = 'C';

    private final TransactionalStateMachine service;

    // by vShard; a write replaces one map, so a view need not copy them
    private final Map<VShardId, SortedMap<String, String>> cells = new TreeMap<>();

    SqlMachine(GroupId group) {
        service = (TransactionalStateMachine) Services.of(TableRows.SERVICE).open(group);
    }

    /// The command that sets a key; an empty value removes it.
    static byte[] put(String key, String value) {
        return new BytesWriter().u8(PUT).text(key).text(value).finish().toByteArray();
    }

    /// The query for the value of a key, which is empty if there is none.
    static byte[] get(String key) {
        return new BytesWriter().u8(GET).text(key).finish().toByteArray();
    }

    /// The query of a snapshot for the keys with a prefix, each followed by its value.
    static byte[] scan(String prefix) {
        return new BytesWriter().u8(SCAN).text(prefix).finish().toByteArray();
    }

    private static boolean is(byte kind, Bytes request) {
        return !request.isEmpty() && request.at(0) == kind;
    }

    private static BytesReader fields(Bytes request) {
        BytesReader in = new BytesReader(request);
        in.u8();
        return in;
    }

    private static int slotOf(String key) {
        return KeySlot.of(key.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public SlotSet slotsOf(Bytes command) {
        return is(PUT, command)
                ? SlotSet.of(slotOf(fields(command).text()))
                : service.slotsOf(command);
    }

    @Override
    public SlotSet slotsOfQuery(Bytes query) {
        return is(GET, query)
                ? SlotSet.of(slotOf(fields(query).text()))
                : service.slotsOfQuery(query);
    }

    @Override
    public Bytes transacting(TransactionStep step) {
        return step.writeTo(new BytesWriter().u8(STEP)).finish();
    }

    @Override
    public List<Bytes> apply(List<Command> commands) {
        List<Command> rest = new ArrayList<>();
        for (Command one : commands) {
            rest.add(
                    new Command(
                            one.index(),
                            one.stampMicros(),
                            execute(one.command()),
                            one.rememberAs(),
                            one.forget()));
        }
        return service.apply(rest);
    }

    /// Applies this machine's part of a command, and returns the part of the service.
    private Bytes execute(Bytes command) {
        if (is(PUT, command)) {
            BytesReader in = fields(command);
            store(in.text(), in.text());
            return Bytes.EMPTY;
        }
        if (is(STEP, command)) {
            TransactionStep step = TransactionStep.read(fields(command));
            List<Bytes> rest =
                    step.writes().stream()
                            .map(this::execute)
                            .filter(write -> !write.isEmpty())
                            .toList();
            return service.transacting(
                    new TransactionStep(
                            rest, step.timeMicros(), step.keep(), step.locked(), step.unlocked()));
        }
        return command;
    }

    private void store(String key, String value) {
        SortedMap<String, String> changed = new TreeMap<>(partOf(key));
        changed.compute(key, (_, _) -> value.isEmpty() ? null : value);
        cells.put(KeySlot.vshardOfSlot(slotOf(key)), changed);
    }

    private SortedMap<String, String> partOf(String key) {
        return cells.getOrDefault(KeySlot.vshardOfSlot(slotOf(key)), Collections.emptySortedMap());
    }

    @Override
    public Bytes query(Bytes query, QueryContext context) {
        if (!is(GET, query)) {
            return service.query(query, context);
        }
        String key = fields(query).text();
        return Bytes.utf8(partOf(key).getOrDefault(key, ""));
    }

    @Override
    public Cells view() {
        return new Cells(List.copyOf(cells.values()));
    }

    record Cells(List<SortedMap<String, String>> parts) implements MaskedReader, AutoCloseable {
        @Override
        public Bytes read(Bytes scan, SlotSet mask) {
            String prefix = fields(scan).text();
            BytesWriter out = new BytesWriter();
            for (SortedMap<String, String> part : parts) {
                part.forEach((key, value) -> {
                    if (key.startsWith(prefix) && mask.contains(slotOf(key))) {
                        out.text(key).text(value);
                    }
                });
            }
            return out.finish();
        }

        @Override
        public void close() {}
    }

    /// The cells, if there are any, and then the state of the service.
    @Override
    public Checkpoint checkpoint() {
        Cells frozen = view();
        Checkpoint rest = service.checkpoint();
        return new Checkpoint() {
            @Override
            public void writeTo(SnapshotWriter out) {
                Bytes all = frozen.read(Bytes.wrap(scan("")), SlotSet.ALL);
                if (!all.isEmpty()) {
                    byte[] own = new BytesWriter().u8(SAVED).bytes(all).finish().toByteArray();
                    out.write(own, 0, own.length);
                }
                rest.writeTo(out);
            }

            @Override
            public void verify() {
                rest.verify();
            }

            @Override
            public void close() {
                rest.close();
            }
        };
    }

    @Override
    public void restore(long index, SnapshotReader in) {
        BytesWriter all = new BytesWriter();
        byte[] piece = new byte[1 << 16];
        for (int read = 0; read >= 0; read = in.read(piece, 0, piece.length)) {
            all.raw(piece, read);
        }
        Bytes saved = all.finish();
        cells.clear();
        if (is(SAVED, saved)) {
            BytesReader parts = fields(saved);
            BytesReader own = new BytesReader(parts.bytes());
            while (own.hasMore()) {
                store(own.text(), own.text());
            }
            saved = parts.rest();
        }
        service.restore(index, new ByteArrayInputStream(saved.toByteArray())::read);
    }

    @Override
    public List<Remembered> remembered() {
        return service.remembered();
    }

    /// [TableRows] is not movable, so the next three methods have nothing to do.
    @Override
    public boolean isMovable() {
        return false;
    }

    @Override
    public Copy copy(VShardId vshard) {
        throw new UnsupportedOperationException("the vShards of this machine do not move");
    }

    @Override
    public Bytes loading(Bytes piece, List<Remembered> results) {
        return service.loading(piece, results);
    }

    @Override
    public Bytes removing(VShardId vshard) {
        return service.removing(vshard);
    }

    @Override
    public long durableApplied() {
        return 0;
    }

    @Override
    public void destroy() {
        cells.clear();
        service.destroy();
    }

    @Override
    public void flush() {
        service.flush();
    }

    @Override
    public void close() {
        service.close();
    }
}
