package dev.quorate.internal.kvsim.services;

import dev.quorate.api.StateMachine;
import dev.quorate.internal.kvsim.cluster.StoreDraws;
import dev.quorate.internal.service.ServiceAnswer;
import dev.quorate.internal.service.ServiceRequest;
import dev.quorate.service.Codec;
import dev.quorate.service.MovableState;
import dev.quorate.service.Service;
import dev.quorate.service.ServiceCommand;
import dev.quorate.service.ServiceState;
import dev.quorate.service.Services;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.KeySlot;
import dev.quorate.types.VShardId;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/// The state of the simulated service: a list of numbers for each key.
public class NumberLists
        implements ServiceState<Long, Long, List<Long>, SortedMap<String, List<Long>>> {
    /// The command that deletes a key; any other number is appended.
    static final long DELETE = 0;

    private static final String NAME = "lists";
    private static final Codec<Long> NUMBER = new Fields<>(BytesWriter::i64, BytesReader::i64);
    private static final Codec<List<Long>> LIST =
            new Fields<>(
                    (out, list) -> out.list(list.stream().map(NUMBER::encode).toList()),
                    in -> in.list().stream().map(NUMBER::decode).toList());

    /// One key in each vShard of the simulation.
    public static final List<String> KEYS =
            StoreDraws.VSHARDS.stream()
                    .map(vshard ->
                            IntStream.iterate(0, n -> n + 1)
                                    .mapToObj(n -> "k" + n)
                                    .filter(key ->
                                            KeySlot.vshardOf(key.getBytes(StandardCharsets.UTF_8))
                                                    .equals(vshard))
                                    .findFirst()
                                    .orElseThrow())
                    .toList();

    final SortedMap<String, List<Long>> lists = new TreeMap<>();

    private record Fields<T>(BiConsumer<BytesWriter, T> writer, Function<BytesReader, T> reader)
            implements Codec<T> {
        @Override
        public Bytes encode(T value) {
            BytesWriter out = new BytesWriter();
            writer.accept(out, value);
            return out.finish();
        }

        @Override
        public T decode(Bytes encoded) {
            return reader.apply(new BytesReader(encoded));
        }
    }

    static Services services(boolean isMovable) {
        return Services.of(service(isMovable ? Movable::new : NumberLists::new));
    }

    static Service<Long, Long, List<Long>> service(Supplier<NumberLists> create) {
        Codec<SortedMap<String, List<Long>>> state =
                new Fields<>(
                        (out, all) ->
                                all.forEach((key, list) -> out.text(key).bytes(LIST.encode(list))),
                        in -> {
                            SortedMap<String, List<Long>> all = new TreeMap<>();
                            while (in.hasMore()) {
                                all.put(in.text(), LIST.decode(in.bytes()));
                            }
                            return all;
                        });
        return Service.of(NAME, create, new Service.Codecs<>(NUMBER, NUMBER, LIST, state));
    }

    static Bytes request(VShardId vshard, long number) {
        return new ServiceRequest(NAME, KEYS.get(vshard.value()), NUMBER.encode(number)).encode(1);
    }

    /// What a machine has of a vShard.
    public static List<Long> read(StateMachine machine, VShardId vshard) {
        Bytes answer =
                machine.query(
                        request(vshard, 0), new StateMachine.QueryContext(0, 0, 0, Long.MAX_VALUE));
        return LIST.decode(((ServiceAnswer.Value) ServiceAnswer.decode(answer)).encoded());
    }

    @Override
    public List<Long> apply(ServiceCommand<Long> command) {
        if (command.command() == DELETE) {
            lists.remove(command.key());
        } else {
            lists.computeIfAbsent(command.key(), _ -> new ArrayList<>()).add(command.command());
        }
        return List.of();
    }

    @Override
    public List<Long> query(String key, Long unused) {
        return lists.getOrDefault(key, List.of());
    }

    @Override
    public SortedMap<String, List<Long>> save() {
        return lists;
    }

    @Override
    public void load(SortedMap<String, List<Long>> saved) {
        saved.forEach((key, list) -> lists.put(key, new ArrayList<>(list)));
    }

    static class Movable extends NumberLists
            implements MovableState<Long, Long, List<Long>, SortedMap<String, List<Long>>> {
        @Override
        public Collection<String> keys() {
            return lists.keySet();
        }

        @Override
        public SortedMap<String, List<Long>> save(String key) {
            return new TreeMap<>(Map.of(key, query(key, 0L)));
        }

        @Override
        public void add(SortedMap<String, List<Long>> saved) {
            load(saved);
        }

        @Override
        public void remove(String key) {
            lists.remove(key);
        }
    }
}
