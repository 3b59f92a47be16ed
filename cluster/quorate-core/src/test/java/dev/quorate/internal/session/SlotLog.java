package dev.quorate.internal.session;

import dev.quorate.api.TransactionStep;
import dev.quorate.api.TransactionalStateMachine;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.SlotSet;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// A machine that records its writes. A command or query is a list of slots, with a text after a
/// colon.
public final class SlotLog implements TransactionalStateMachine {
    final List<String> writes = new ArrayList<>();
    SlotSet named = SlotSet.NONE;
    long timerMicros = Long.MAX_VALUE;
    private final Map<Bytes, Bytes> kept = new LinkedHashMap<>();

    @Override
    public List<Bytes> apply(List<Command> commands) {
        for (Command command : commands) {
            command.forget().forEach(kept::remove);
            if (!command.command().isEmpty() && command.command().at(0) == 0) {
                TransactionStep step = TransactionStep.read(new BytesReader(command.command()));
                step.writes()
                        .forEach(write -> writes.add(write.toUtf8() + "@" + step.timeMicros()));
                named = named.union(step.locked()).union(step.unlocked());
                step.keep().forEach(row -> kept.put(row.name(), row.result()));
            } else if (!command.command().isEmpty()) {
                writes.add(command.command().toUtf8());
            }
            if (command.rememberAs() != null) {
                kept.put(command.rememberAs(), Bytes.EMPTY);
            }
        }
        return Collections.nCopies(commands.size(), Bytes.EMPTY);
    }

    @Override
    public Bytes query(Bytes query, QueryContext context) {
        return Bytes.utf8(writes.toString());
    }

    @Override
    public SlotSet slotsOf(Bytes command) {
        return SlotSet.of(
                Stream.of(command.toUtf8().replaceFirst(":.*", "").split(",", -1))
                        .mapToInt(Integer::parseInt)
                        .toArray());
    }

    @Override
    public SlotSet slotsOfQuery(Bytes query) {
        return slotsOf(query);
    }

    @Override
    public Bytes transacting(TransactionStep step) {
        return step.encode();
    }

    @Override
    public Bytes loading(Bytes piece, List<Remembered> results) {
        return new TransactionStep(List.of(), 0, results, SlotSet.NONE, SlotSet.NONE).encode();
    }

    @Override
    public Bytes removing(VShardId vshard) {
        return Bytes.EMPTY;
    }

    @Override
    public List<Remembered> remembered() {
        return kept.entrySet().stream()
                .map(row -> new Remembered(row.getKey(), row.getValue()))
                .toList();
    }

    @Override
    public long tickAtMicros() {
        return timerMicros;
    }

    @Override
    public long durableApplied() {
        return 0;
    }

    @Override
    public Copy copy(VShardId vshard) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Checkpoint checkpoint() {
        throw new UnsupportedOperationException();
    }

    @Override
    public void restore(long index, SnapshotReader in) {}

    @Override
    public void destroy() {}

    @Override
    public void flush() {}

    @Override
    public void close() {}
}
