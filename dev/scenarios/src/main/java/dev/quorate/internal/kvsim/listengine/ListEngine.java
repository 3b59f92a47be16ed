package dev.quorate.internal.kvsim.listengine;

import dev.quorate.engine.RowEngine;
import dev.quorate.engine.RowEngines;
import dev.quorate.internal.kvsim.cluster.StoreDraws;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.VShardId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Keeps sorted rows on the heap, and all of them in a file at each commit.
///
/// A command is a number, a version of the catalog, and vShards. In each of the first four it
/// appends the number to one of some lists, and adds or removes the flag. So the flag exists
/// exactly if the vShard has an odd count of numbers. A query is a vShard, and returns its numbers.
public class ListEngine implements RowEngine {
    public static final Bytes FLAG = Bytes.utf8("flag");

    private static final int LISTS = 5;

    private final Path file;
    private final Witness witness;
    private final Map<Integer, NavigableMap<Bytes, Bytes>> rows;

    /// Sees each command.
    public interface Witness {
        /// The version is 0 for none.
        void executed(long number, long version, long stampMicros);
    }

    public ListEngine(Path directory, Witness witness) {
        this.witness = witness;
        file = directory.resolve("rows");
        rows = committed();
    }

    /// The engines that an opener creates.
    public static RowEngines engines(RowEngines.Opener opener) {
        return RowEngines.of(
                "lists", command -> vshardsIn(command, 2), query -> vshardsIn(query, 0), opener);
    }

    public static byte[] command(long number, long version, List<VShardId> vshards) {
        return text(Stream.concat(
                                Stream.of(number, version),
                                vshards.stream().map(one -> (long) one.value()))
                        .toList())
                .toByteArray();
    }

    public static Bytes text(List<Long> numbers) {
        return Bytes.utf8(numbers.stream().map(String::valueOf).collect(Collectors.joining(" ")));
    }

    public static List<Long> numbers(Bytes text) {
        return text.isEmpty()
                ? List.of()
                : Stream.of(text.toUtf8().split(" ")).map(Long::valueOf).toList();
    }

    private static List<VShardId> vshardsIn(Bytes request, int first) {
        return numbers(request).stream()
                .skip(first)
                .map(one -> new VShardId(one.intValue()))
                .toList();
    }

    /// The numbers in the rows of a vShard.
    ///
    /// @throws IllegalStateException if the flag does not fit them
    public static List<Long> numbersIn(Map<Bytes, Bytes> rows) {
        List<Long> all =
                rows.values().stream().flatMap(value -> numbers(value).stream()).sorted().toList();
        if (rows.containsKey(FLAG) != (all.size() % 2 == 1)) {
            throw new IllegalStateException("the flag does not fit the numbers " + all);
        }
        return all;
    }

    @Override
    public Bytes execute(Bytes command, Execution execution) {
        List<Long> words = numbers(command);
        long number = words.getFirst();
        witness.executed(number, words.get(1), execution.stampMicros());
        Bytes list = Bytes.utf8("list " + number % LISTS);
        for (VShardId vshard : vshardsIn(command, 2)) {
            if (StoreDraws.VSHARDS.contains(vshard)) {
                NavigableMap<Bytes, Bytes> own = of(rows, vshard.value());
                own.merge(
                        list,
                        text(List.of(number)),
                        (old, _) -> Bytes.utf8(old.toUtf8() + " " + number));
                own.compute(FLAG, (_, old) -> old == null ? Bytes.EMPTY : null);
                execution.changed(vshard.value(), list);
                execution.changed(vshard.value(), FLAG);
            }
        }
        return Bytes.utf8("added " + number);
    }

    @Override
    public Bytes query(Bytes query) {
        return text(numbersIn(of(rows, numbers(query).getFirst().intValue())));
    }

    private static NavigableMap<Bytes, Bytes> of(
            Map<Integer, NavigableMap<Bytes, Bytes>> all, int vshard) {
        return all.computeIfAbsent(vshard, _ -> new TreeMap<>(Bytes::compareUnsigned));
    }

    private static void scan(
            Map<Integer, NavigableMap<Bytes, Bytes>> all, int vshard, Bytes from, Visitor visitor) {
        if (all.containsKey(vshard)) {
            var _ =
                    of(all, vshard).tailMap(from).entrySet().stream()
                            .allMatch(row -> visitor.row(row.getKey(), row.getValue()));
        }
    }

    @Override
    public void scan(int vshard, Bytes from, Visitor visitor) {
        scan(rows, vshard, from, visitor);
    }

    @Override
    public void put(int vshard, Bytes key, Bytes value) {
        of(rows, vshard).put(key, value);
    }

    @Override
    public void remove(int vshard, Bytes key) {
        of(rows, vshard).remove(key);
    }

    @Override
    public void commit() {
        BytesWriter out = new BytesWriter();
        rows.forEach((vshard, own) ->
                own.forEach((key, value) -> out.i32(vshard).bytes(key).bytes(value)));
        try {
            Files.write(file, out.finish().toByteArray());
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private Map<Integer, NavigableMap<Bytes, Bytes>> committed() {
        Map<Integer, NavigableMap<Bytes, Bytes>> all = new TreeMap<>();
        try {
            BytesReader in =
                    new BytesReader(
                            Files.exists(file)
                                    ? Bytes.wrap(Files.readAllBytes(file))
                                    : Bytes.EMPTY);
            while (in.hasMore()) {
                of(all, in.i32()).put(in.bytes(), in.bytes());
            }
            return all;
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @Override
    public View view() {
        Map<Integer, NavigableMap<Bytes, Bytes>> frozen = committed();
        return new View() {
            @Override
            public void scan(int vshard, Bytes from, Visitor visitor) {
                ListEngine.scan(frozen, vshard, from, visitor);
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public void close() {}
}
