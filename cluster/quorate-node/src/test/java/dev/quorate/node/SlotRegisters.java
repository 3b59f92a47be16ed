package dev.quorate.node;

import dev.quorate.api.StateMachine;
import dev.quorate.api.StateMachineFactory;
import dev.quorate.api.TransactionStep;
import dev.quorate.api.TransactionalStateMachine;
import dev.quorate.internal.session.StateOwner;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import dev.quorate.types.SlotSet;
import dev.quorate.types.VShardId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Registers in one file per group. The command `a=1 b=2` writes several, and a query names
/// several.
final class SlotRegisters implements TransactionalStateMachine {
    private static final int STEP = 1;
    private static final int LOAD = 2;
    private static final int REMOVE = 3;

    private final Path file;
    private final Map<String, String> values = new TreeMap<>();
    private final Map<Bytes, Bytes> kept = new LinkedHashMap<>();
    private long applied;
    private long durable;

    /// A factory as the manual describes it, which does not list its groups.
    record Factory(Path directory) implements StateMachineFactory {
        @Override
        public StateMachine open(GroupId group) {
            return new SlotRegisters(directory.resolve(group.toString()));
        }

        @Override
        public void keepOnly(List<GroupId> hosted) {
            try (Stream<Path> files = Files.list(directory)) {
                List<String> names = hosted.stream().map(GroupId::toString).toList();
                files.filter(file -> !names.contains(String.valueOf(file.getFileName())))
                        .forEach(file -> new SlotRegisters(file).destroy());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    SlotRegisters(Path file) {
        this.file = file;
        try {
            if (Files.exists(file)) {
                read(Bytes.wrap(Files.readAllBytes(file)));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        durable = applied;
    }

    private void read(Bytes state) {
        BytesReader in = new BytesReader(state);
        applied = in.i64();
        load(in);
    }

    private void load(BytesReader in) {
        put(in.text());
        while (in.hasMore()) {
            kept.put(in.bytes(), in.bytes());
        }
    }

    private static Bytes write(BytesWriter out, String pairs, List<Remembered> results) {
        out.text(pairs);
        results.forEach(row -> out.bytes(row.name()).bytes(row.result()));
        return out.finish();
    }

    private static Stream<String[]> words(String text) {
        return Stream.of(text.split(" ", -1))
                .filter(word -> !word.isEmpty())
                .map(word -> word.split("=", 2));
    }

    private void put(String pairs) {
        words(pairs).forEach(pair -> values.put(pair[0], pair[1]));
    }

    private String pairsOf(List<String> keys) {
        return String.join(" ", keys.stream().map(key -> key + "=" + values.get(key)).toList());
    }

    private List<String> keysOf(VShardId vshard) {
        return values.keySet().stream().filter(key -> vshardOf(key).equals(vshard)).toList();
    }

    static VShardId vshardOf(String key) {
        return KeySlot.vshardOf(Bytes.utf8(key).toByteArray());
    }

    @Override
    public List<Bytes> apply(List<Command> commands) {
        List<Bytes> results = new ArrayList<>();
        for (Command one : commands) {
            one.forget().forEach(kept::remove);
            execute(one.command());
            if (one.rememberAs() != null) {
                kept.put(one.rememberAs(), Bytes.EMPTY);
            }
            applied = one.index();
            results.add(Bytes.EMPTY);
        }
        return results;
    }

    private void execute(Bytes command) {
        BytesReader in = new BytesReader(command);
        switch (command.isEmpty() ? 0 : in.u8()) {
            case STEP -> {
                TransactionStep step = TransactionStep.read(in);
                step.writes().forEach(this::execute);
                step.keep().forEach(row -> kept.put(row.name(), row.result()));
            }
            case LOAD -> load(in);
            case REMOVE -> keysOf(new VShardId(in.i32())).forEach(values::remove);
            default -> put(command.toUtf8());
        }
    }

    @Override
    public Bytes query(Bytes query, QueryContext context) {
        return Bytes.utf8(pairsOf(words(query.toUtf8()).map(word -> word[0]).toList()));
    }

    @Override
    public SlotSet slotsOf(Bytes command) {
        return SlotSet.of(
                words(command.toUtf8())
                        .mapToInt(word -> KeySlot.of(Bytes.utf8(word[0]).toByteArray()))
                        .toArray());
    }

    @Override
    public SlotSet slotsOfQuery(Bytes query) {
        return slotsOf(query);
    }

    @Override
    public Bytes transacting(TransactionStep step) {
        return step.writeTo(new BytesWriter().u8(STEP)).finish();
    }

    @Override
    public Copy copy(VShardId vshard) {
        return new Copy() {
            @Override
            public Piece next(int bytesMax) {
                return new Piece(Bytes.utf8(pairsOf(keysOf(vshard))), /* isLast= */ true);
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public Bytes loading(Bytes piece, List<Remembered> results) {
        return write(new BytesWriter().u8(LOAD), piece.toUtf8(), results);
    }

    @Override
    public Bytes removing(VShardId vshard) {
        return new BytesWriter().u8(REMOVE).i32(vshard.value()).finish();
    }

    @Override
    public List<Remembered> remembered() {
        return kept.entrySet().stream()
                .map(row -> new Remembered(row.getKey(), row.getValue()))
                .toList();
    }

    @Override
    public Checkpoint checkpoint() {
        throw new UnsupportedOperationException("a single node takes no snapshot");
    }

    @Override
    public void restore(long index, SnapshotReader in) {
        throw new UnsupportedOperationException("a single node gets no snapshot");
    }

    @Override
    public long durableApplied() {
        return durable;
    }

    @Override
    public void flush() {
        Bytes state =
                write(
                        new BytesWriter().i64(applied),
                        pairsOf(List.copyOf(values.keySet())),
                        remembered());
        try {
            Files.write(file, state.toByteArray());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        durable = applied;
    }

    /// Leaves the state as a release without identities has written it.
    void dropOwner() {
        kept.keySet().removeIf(StateOwner::isOne);
        flush();
    }

    @Override
    public void destroy() {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {}
}
