package dev.quorate.internal.rows.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.StateMachine.Command;
import dev.quorate.api.StateMachine.QueryContext;
import dev.quorate.api.TransactionStep;
import dev.quorate.changes.FeedBytes;
import dev.quorate.changes.FeedChange;
import dev.quorate.internal.backup.ArchiveTick;
import dev.quorate.internal.backup.RowChange;
import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.command.ReplyCodec;
import dev.quorate.internal.kv.command.WriteCodec;
import dev.quorate.internal.kv.state.KvStateMachine;
import dev.quorate.internal.kv.state.TestMachine;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.read.ExportRequest;
import dev.quorate.internal.read.RecordedQuery;
import dev.quorate.internal.rows.changes.RowDecoder;
import dev.quorate.internal.rows.engine.Engine;
import dev.quorate.internal.rows.engine.EngineReference;
import dev.quorate.internal.rows.engine.MemoryEngine;
import dev.quorate.internal.rows.engine.RocksEngine;
import dev.quorate.internal.rows.keyspace.Rows;
import dev.quorate.internal.rows.keyspace.Status;
import dev.quorate.internal.rows.keyspace.StringPages;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.kv.command.DataCall;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.kv.command.QueryCodec;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import dev.quorate.types.NodeId;
import dev.quorate.types.SlotSet;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The recording of the log across restarts, and the changes of keys that its rows stand for.
class FeedOfRowsTest {
    private static final int SLOT = KeySlot.of(Bytes.utf8("{t}").toByteArray());
    private static final Bytes TICK = new ArchiveTick(0, Long.MAX_VALUE).encode();
    private static final QueryContext CONTEXT = new QueryContext(1, 1, 1, Long.MAX_VALUE);
    private static final List<String> KEYS = List.of("{t}a", "{t}b", "{t}c", "{t}d");

    /// K is a key, and N a number.
    private static final List<String> COMMANDS =
            List.of(
                    "rpush K N N N N N N N N",
                    "lpush K N",
                    "lpop K 2",
                    "ltrim K 1 -2",
                    "ltrim K 2 3",
                    "lset K 0 N",
                    "linsert K before N N",
                    "lrem K 0 N",
                    "lmove K K left right",
                    "sadd K N N N",
                    "srem K N",
                    "sunionstore K K K",
                    "zadd K N.5 N -N N",
                    "zincrby K N N",
                    "zremrangebyrank K 0 0",
                    "hset K N N",
                    "hincrby K N 1",
                    "hdel K N",
                    "xadd K maxlen 3 * N N",
                    "xtrim K maxlen 1",
                    "xgroup create K g 0",
                    "xreadgroup group g one count 2 streams K >",
                    "copy K K replace",
                    "rename K K",
                    "rename K K",
                    "del K",
                    "del K",
                    "set K N",
                    "append K N",
                    "setrange K N0000 N",
                    "setbit K N00000 0");

    private final Map<String, FeedChange> keys = new TreeMap<>();
    private final Map<String, Map<String, List<FeedBytes>>> elements = new TreeMap<>();
    private final RowDecoder decoder = new RowDecoder();

    @TempDir private Path directory;
    private long index;

    private static DataCall call(String line) {
        return new DataCall(
                SLOT, Stream.of(line.split(" ", -1)).map(Bytes::utf8).toList(), 1 << 20);
    }

    private static Bytes write(String line) {
        List<Bytes> words = Stream.of(line.split(" ", -1)).map(Bytes::utf8).toList();
        Bytes key = words.get(1);
        List<Bytes> rest = words.subList(2, words.size());
        return WriteCodec.encode(
                switch (words.getFirst().toUtf8()) {
                    case "set" ->
                            new KvWrite.SetMany(words.subList(1, 3), KvWrite.Condition.ALWAYS);
                    case "del" -> new KvWrite.Delete(List.of(key));
                    case "append" -> new KvWrite.Append(key, rest.getFirst(), 1 << 20);
                    case "hset" -> new KvWrite.HashSet(key, rest, false, KvWrite.Answer.OK);
                    case "hdel" -> new KvWrite.HashDelete(key, rest);
                    case "hincrby" -> new KvWrite.HashIncrement(key, rest.getFirst(), 1);
                    default -> new KvWrite.Call(call(line));
                },
                ClusterVersion.LATEST);
    }

    private Command next(Bytes command) {
        index++;
        return new Command(index, 100 * index, command);
    }

    private static RecordedQuery.Page page(KvStateMachine machine, long recording, long from) {
        RecordedQuery query = new RecordedQuery(new NodeId(1), 0, recording, from, 1 << 30);
        return RecordedQuery.Page.decode(machine.query(query.encode(), CONTEXT));
    }

    private KvStateMachine open() {
        return new KvStateMachine(
                EngineReference.first(RocksEngine.open(directory)), new GroupId(1), null);
    }

    private Command step(
            KvStateMachine machine, SlotSet locked, SlotSet unlocked, Bytes... writes) {
        return next(
                machine.transacting(
                        new TransactionStep(
                                List.of(writes), 100 * (index + 1), List.of(), locked, unlocked)));
    }

    @Test
    void changesSurviveARestartAndKeepTheirNumbersInAnyBatches() {
        List<Command> unflushed = new ArrayList<>();
        RecordedQuery.Page before;
        try (KvStateMachine machine = open()) {
            machine.apply(List.of(next(TICK), next(write("set {t}a 1"))));
            machine.apply(
                    List.of(step(machine, SlotSet.NONE, SlotSet.NONE, write("set {t}staged 1"))));
            machine.flush();
            unflushed.add(next(write("set {t}b 1")));
            machine.apply(unflushed);
            before = page(machine, 0, 0);
            unflushed.add(step(machine, SlotSet.NONE, SlotSet.of(SLOT)));
        }
        try (KvStateMachine machine = open()) {
            assertThat(machine.durableApplied()).isEqualTo(3);
            machine.apply(unflushed);

            assertThat(RowChange.list(page(machine, 0, 0).rows())).hasSize(3);
            assertThat(
                            decoder.changes(
                                    RowChange.list(
                                            page(machine, before.recording(), before.next())
                                                    .rows())))
                    .extracting(change -> change.key().toString())
                    .containsExactly("{t}staged");
            machine.apply(List.of(next(ArchiveTick.END.encode())));
            machine.flush();
        }
        try (KvStateMachine machine = open()) {
            assertThat(page(machine, 0, 0)).isEqualTo(RecordedQuery.Page.NONE);
        }
    }

    @Test
    void theEngineNeverHasAnEntryWithoutItsChanges() {
        GroupId group = new GroupId(1);
        MemoryEngine stored = new MemoryEngine();
        List<Long> recorded = new ArrayList<>();
        InvocationHandler checked =
                (_, method, arguments) -> {
                    Object result = method.invoke(stored, arguments);
                    if (method.getName().equals("write")) {
                        long applied =
                                Status.decode(stored.get(new Rows(group, 0).status())).index();
                        assertThat(new StoredRecording(stored, group).load(applied))
                                .as("entry %d", applied)
                                .isNotNull();
                        recorded.add(applied);
                    }
                    return result;
                };
        Engine engine =
                (Engine)
                        Proxy.newProxyInstance(
                                Engine.class.getClassLoader(),
                                new Class<?>[] {Engine.class},
                                checked);
        // without memory, the buffer passes on each write that it may
        KvStateMachine machine =
                new KvStateMachine(EngineReference.first(engine, () -> {}, 0), group, null);

        machine.apply(List.of(next(TICK), next(write("set {t}a 1"))));
        machine.apply(List.of(next(write("set {t}b 1")), next(write("set {t}c 1"))));
        machine.apply(List.of(next(write("set {t}d 1"))));

        assertThat(recorded).contains(2L, 4L);
    }

    @Test
    void aReaderRebuildsEveryTypeFromChangesAndFromABackup() {
        Random random = new Random(50);
        KvStateMachine machine = new TestMachine().machine;
        machine.apply(List.of(next(TICK)));
        RecordedQuery.Page page = page(machine, 0, 0);
        Set<String> types = new TreeSet<>();
        for (int i = 0; i < 4_000; i++) {
            String line = COMMANDS.get(random.nextInt(COMMANDS.size()));
            line =
                    Pattern.compile("[KN]")
                            .matcher(line)
                            .replaceAll(one ->
                                    one.group().equals("K")
                                            ? KEYS.get(random.nextInt(KEYS.size()))
                                            : "" + (1 + random.nextInt(9)));
            machine.apply(List.of(next(write(line))));
            page = page(machine, page.recording(), page.next());
            decoder.changes(RowChange.list(page.rows())).forEach(this::apply);
            if (i % 50 == 0) {
                keys.clear();
                elements.clear();
                decoder.keys(List.of(backup(machine))).forEachRemaining(this::apply);
            }
            for (String key : KEYS) {
                assertThat(rebuilt(key))
                        .as("%s after %s", key, line)
                        .isEqualTo(stored(machine, key));
            }
            keys.values().forEach(key -> types.add(key.type() + key.parts().size()));
        }
        assertThat(types)
                .containsExactly(
                        "hash1", "list1", "set1", "stream1", "string0", "string1", "zset1");
    }

    private static Bytes backup(KvStateMachine machine) {
        machine.query(new ExportRequest.Open(1).encode(), CONTEXT);
        Bytes page =
                machine.query(
                        new ExportRequest.Read(1, KeySlot.vshardOfSlot(SLOT), Bytes.EMPTY, 1 << 30)
                                .encode(),
                        CONTEXT);
        machine.query(new ExportRequest.End(1).encode(), CONTEXT);
        return ExportRequest.Page.decode(page).rows();
    }

    private void apply(FeedChange change) {
        keys.put(change.key().toString(), change);
        keys.values().removeIf(FeedChange::isDeleted);
        for (FeedChange.Part part : change.parts()) {
            Map<String, List<FeedBytes>> own =
                    elements.computeIfAbsent(part.id(), _ -> new TreeMap<>());
            if (change.value() != null) {
                own.clear();
                byte[] whole = change.value().toByteArray();
                for (int at = 0; at < whole.length; at += StringPages.PAGE_BYTES) {
                    own.put(
                            "" + at,
                            List.of(
                                    FeedBytes.of(
                                            Arrays.copyOfRange(
                                                    whole,
                                                    at,
                                                    Math.min(
                                                            whole.length,
                                                            at + StringPages.PAGE_BYTES)))));
                }
            }
            part.elements()
                    .forEach(element -> own.put(element.name().toString(), element.values()));
            own.values().removeIf(List::isEmpty);
        }
    }

    private List<String> rebuilt(String key) {
        FeedChange head = keys.get(key);
        if (head == null || head.parts().isEmpty()) {
            return head == null ? List.of() : List.of(head.value().toString());
        }
        FeedChange.Part part = head.parts().getFirst();
        Map<String, List<FeedBytes>> own = elements.get(part.id());
        if (head.type().equals("string")) {
            ByteBuffer whole = ByteBuffer.allocate((int) part.size());
            own.forEach((offset, page) ->
                    whole.put(Integer.parseInt(offset), page.getFirst().toByteArray()));
            return List.of(new String(whole.array(), UTF_8));
        }
        assertThat(own).hasSize((int) part.size());
        if (head.type().equals("list")) {
            return own.keySet().stream()
                    .sorted(Comparator.comparingLong(Long::parseLong))
                    .map(at -> own.get(at).getFirst().toString())
                    .toList();
        }
        return own.entrySet().stream()
                .map(one ->
                        (one.getKey()
                                        + " "
                                        + one.getValue().stream()
                                                .map(FeedBytes::toString)
                                                .collect(Collectors.joining(" ")))
                                .strip())
                .sorted()
                .toList();
    }

    private List<String> stored(KvStateMachine machine, String key) {
        FeedChange head = keys.get(key);
        String type = head == null ? "string" : head.type();
        KvQuery query =
                switch (type) {
                    case "list" -> new KvQuery.Call(call("lrange " + key + " 0 -1"));
                    case "set" -> new KvQuery.Call(call("smembers " + key));
                    case "zset" -> new KvQuery.Call(call("zrange " + key + " 0 -1 withscores"));
                    case "hash" -> new KvQuery.Hash(Bytes.utf8(key), KvQuery.HashForm.ALL);
                    case "stream" -> new KvQuery.Call(call("xrange " + key + " - +"));
                    default -> new KvQuery.Get(Bytes.utf8(key));
                };
        List<String> words =
                words(ReplyCodec.decode(machine.query(QueryCodec.encode(query), CONTEXT)));
        int width = Map.of("zset", 2, "hash", 2, "stream", 3).getOrDefault(type, 1);
        List<String> found =
                words.stream()
                        .gather(Gatherers.windowFixed(width))
                        .map(one -> String.join(" ", one))
                        .toList();
        return type.equals("list") ? found : found.stream().sorted().toList();
    }

    private static List<String> words(Reply reply) {
        List<Reply> items =
                switch (reply) {
                    case Reply.Sequence all -> all.items();
                    case Reply.Members all -> all.items();
                    case Reply.Scored all -> all.membersAndScores();
                    case Reply.Dictionary all -> all.namesAndValues();
                    case Reply.Nil _ -> List.of();
                    default -> null;
                };
        if (items != null) {
            return items.stream().flatMap(item -> words(item).stream()).toList();
        }
        return List.of(
                switch (reply) {
                    case Reply.Bulk text -> text.value().toUtf8();
                    case Reply.Real score -> score.text();
                    default -> reply.toString();
                });
    }
}
