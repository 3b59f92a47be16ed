package dev.quorate.internal.backups.jobs;

import dev.quorate.api.ShardedStateMachine;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.KeySlot;
import dev.quorate.types.VShardId;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// A machine of an application with only the methods that moves need. A command adds a word, and a
/// query returns it if it was added.
final class WordSet implements ShardedStateMachine {
    private static final int LOAD = 0;
    private static final int REMOVE = 1;

    private final Set<Bytes> words = new LinkedHashSet<>();
    private final Map<Bytes, Bytes> results = new LinkedHashMap<>();

    @Override
    public List<Bytes> apply(List<Command> commands) {
        for (Command command : commands) {
            command.forget().forEach(results::remove);
            if (command.rememberAs() != null) {
                results.put(command.rememberAs(), Bytes.EMPTY);
            }
            BytesReader in = new BytesReader(command.command());
            if (in.hasMore()) {
                switch (in.u8()) {
                    case LOAD -> words.addAll(new BytesReader(in.bytes()).list());
                    case REMOVE -> wordsOf(new VShardId(in.i32())).forEach(words::remove);
                    default -> words.add(command.command());
                }
            }
        }
        return Collections.nCopies(commands.size(), Bytes.EMPTY);
    }

    private List<Bytes> wordsOf(VShardId vshard) {
        return words.stream().filter(word -> vshardsOf(word).contains(vshard)).toList();
    }

    @Override
    public Bytes query(Bytes word, QueryContext context) {
        return words.contains(word) ? word : Bytes.EMPTY;
    }

    @Override
    public List<VShardId> vshardsOf(Bytes word) {
        return List.of(KeySlot.vshardOf(word.toByteArray()));
    }

    @Override
    public List<VShardId> vshardsOfQuery(Bytes word) {
        return vshardsOf(word);
    }

    /// The piece of an empty vShard is not empty: it has a count.
    @Override
    public Copy copy(VShardId vshard) {
        return new Copy() {
            @Override
            public Piece next(int bytesMax) {
                return new Piece(new BytesWriter().list(wordsOf(vshard)).finish(), true);
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public Bytes loading(Bytes piece, List<Remembered> none) {
        return new BytesWriter().u8(LOAD).bytes(piece).finish();
    }

    @Override
    public Bytes removing(VShardId vshard) {
        return new BytesWriter().u8(REMOVE).i32(vshard.value()).finish();
    }

    @Override
    public List<Remembered> remembered() {
        return results.keySet().stream().map(name -> new Remembered(name, Bytes.EMPTY)).toList();
    }

    @Override
    public Checkpoint checkpoint() {
        throw new UnsupportedOperationException("the logs of these tests are short");
    }

    @Override
    public void restore(long index, SnapshotReader in) {
        throw new UnsupportedOperationException("the logs of these tests are short");
    }

    @Override
    public long durableApplied() {
        return 0;
    }

    @Override
    public void destroy() {}

    @Override
    public void flush() {}

    @Override
    public void close() {}
}
