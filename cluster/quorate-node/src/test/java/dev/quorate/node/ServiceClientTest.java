package dev.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.api.ReadLevel;
import dev.quorate.node.Stock.Change.Delivered;
import dev.quorate.node.Stock.Change.Sold;
import dev.quorate.service.MovableState;
import dev.quorate.service.Service;
import dev.quorate.service.ServiceChange;
import dev.quorate.service.ServiceCommand;
import dev.quorate.service.Services;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import dev.quorate.types.RequestId;
import dev.quorate.types.VShardId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A typed service on three nodes.
class ServiceClientTest {
    @TempDir Path directory;

    @Test
    void writesReadsAndRefusalsAreTypedFromEveryNode() throws Exception {
        try (Trio trio = new Trio(directory, Map.of()).hosting(Services.of(Stock.SERVICE))) {
            trio.startAll();
            ServiceClient<Stock.Change, Integer, Integer> one = trio.node(1).service(Stock.SERVICE);
            ServiceClient<Stock.Change, Integer, Integer> two = trio.node(2).service(Stock.SERVICE);

            assertThat(one.write("pen", new Delivered(5))).isEqualTo(5);
            assertThat(two.write("pen", new Sold(2, "Ada"))).isEqualTo(3);
            assertThat(two.read("pen", 0)).isEqualTo(3);
            assertThatThrownBy(() -> one.write("pen", new Sold(9, "Bob")))
                    .isInstanceOf(RejectedException.class)
                    .hasMessage("only 3 left");

            // a write with an id is applied once, whoever repeats it
            RequestId id = Shards.newRequestId();
            assertThat(one.writeOnce(id, "pen", new Delivered(1))).isEqualTo(4);
            assertThat(two.writeOnce(RequestId.parse(id.toString()), "pen", new Delivered(1)))
                    .isEqualTo(4);
            assertThat(one.read("pen", 0)).isEqualTo(4);

            // a query waits for its answer
            CompletableFuture<Integer> ten =
                    two.readAsync("pen", 10, ReadLevel.LINEARIZABLE, Duration.ofMinutes(1))
                            .thenApply(ServiceClient.Reading::answer);
            one.write("pen", new Delivered(6));
            assertThat(ten.join()).isEqualTo(10);
        }
    }

    @Test
    @Tag("full")
    void aWatchMissesNothingWhileNodesRestart() throws Exception {
        try (Trio trio = new Trio(directory, Map.of()).hosting(Services.of(Stock.SERVICE))) {
            trio.startAll();
            ServiceClient<Stock.Change, Integer, Integer> three =
                    trio.node(3).service(Stock.SERVICE);
            Watch.Position from = three.readWithIndex("pen", 0).position();
            List<Integer> seen = Collections.synchronizedList(new ArrayList<>());
            List<Integer> written = new ArrayList<>();
            try (Watch watch = three.watch("pen", from, change -> seen.add(change.answer()))) {
                for (int round = 0; round < 3; round++) {
                    for (int i = 0; i < 20; i++) {
                        written.add(three.write("pen", new Delivered(1)));
                        three.write("other" + i, new Delivered(1));
                    }
                    if (round < 2) {
                        trio.stop(round + 1);
                        trio.start(round + 1);
                    }
                }
                Trio.patiently().until(() -> seen.size() >= written.size());
                assertThat(seen).isEqualTo(written);
                assertThat(watch.ended()).isNotDone();
            }
        }
    }

    @Test
    void theStateSurvivesARestartAndSoDoesTheHistory() throws Exception {
        prepareWithFrequentSaves();
        Watch.Position first;
        try (Quorate node = Quorate.startSingle(directory, Services.of(Stock.SERVICE))) {
            ServiceClient<Stock.Change, Integer, Integer> stock = node.service(Stock.SERVICE);
            first = stock.readWithIndex("pen", 0).position();
            // enough for the state to be saved
            String long1 = "x".repeat(400_000);
            stock.write("pen", new Delivered(9));
            for (int i = 0; i < 4; i++) {
                stock.write("pen", new Sold(1, long1));
            }
            Trio.patiently().until(() -> isSaved(directory.resolve("states")));
        }
        try (Quorate node = Quorate.startSingle(directory, Services.of(Stock.SERVICE))) {
            ServiceClient<Stock.Change, Integer, Integer> stock = node.service(Stock.SERVICE);
            assertThat(stock.read("pen", 0)).isEqualTo(5);
            CompletableFuture<ServiceChange<Stock.Change, Integer>> change =
                    new CompletableFuture<>();
            try (Watch watch = stock.watch("pen", first, change::complete)) {
                // the first changes are too many to be kept
                assertThatThrownBy(() -> watch.ended().get())
                        .hasCauseInstanceOf(CompactedException.class);
            }
        }
    }

    @Test
    void aPositionOfAnotherClusterEndsTheWatch() {
        Watch.Position stored;
        try (Quorate node =
                Quorate.startSingle(directory.resolve("earlier"), Services.of(Stock.SERVICE))) {
            stored = node.service(Stock.SERVICE).readWithIndex("pen", 0).position();
            assertThat(stored.epoch())
                    .isEqualTo(
                            node.shards()
                                    .epochOf(KeySlot.vshardOf(Bytes.utf8("pen").toByteArray())));
        }

        try (Quorate node =
                        Quorate.startSingle(
                                directory.resolve("later"), Services.of(Stock.SERVICE));
                Watch watch = node.service(Stock.SERVICE).watch("pen", stored, _ -> {})) {
            assertThat(watch.ended())
                    .failsWithin(Duration.ofMinutes(1))
                    .withThrowableThat()
                    .withCauseInstanceOf(CompactedException.class)
                    .withMessageContaining("another cluster");
        }
    }

    @Test
    void noCallTurnsHalfASurrogatePairIntoAnotherText() {
        String half = "s\ud800";
        try (Quorate node = Quorate.startSingle(directory, Services.of(Stock.SERVICE))) {
            ServiceClient<Stock.Change, Integer, Integer> stock = node.service(Stock.SERVICE);
            List<ThrowingCallable> calls =
                    List.of(
                            () -> stock.write(half, new Delivered(1)),
                            () -> stock.read(half, 0),
                            () -> stock.watch(half, 0, _ -> {}),
                            () -> node.transact(List.of(half), _ -> 1),
                            () ->
                                    node.transact(
                                            List.of("k"), tx -> tx.read(Stock.SERVICE, half, 0)),
                            () -> node.snapshot(view -> view.read(Stock.SERVICE, half, 0)),
                            () -> node.settings().set(half, "v"),
                            () -> node.settings().set("name", half),
                            () -> node.settings().replace("name", "", half),
                            () -> node.coordination().lock(half),
                            () -> node.coordination().campaign("election", half),
                            () -> node.coordination().announce("service", half),
                            () -> node.sequences().next(half),
                            () -> Json.service(half, Stock::new));

            assertThat(calls)
                    .allSatisfy(call ->
                            assertThatThrownBy(call)
                                    .isInstanceOf(IllegalArgumentException.class)
                                    .hasMessageContaining("surrogate"));
            assertThat(stock.write("s?", new Delivered(1))).isOne();
        }
    }

    @Test
    void pollingCreatesALimitedNumberOfFutures() {
        try (Quorate node = Quorate.startSingle(directory, Services.of(Stock.SERVICE));
                var candidate = node.coordination().campaign("election", "");
                var subscription = node.settings().listen("name", (_, _) -> {});
                Watch watch = node.service(Stock.SERVICE).watch("pen", 0, _ -> {})) {
            List<Supplier<CompletableFuture<?>>> accessors =
                    List.of(node::ended, candidate::lost, subscription::ended, watch::ended);

            assertThat(accessors)
                    .allSatisfy(accessor ->
                            assertThat(Stream.generate(accessor).limit(20_000).distinct().count())
                                    .isLessThan(2_000));
        }
    }

    @Test
    void aWatchFollowsItsKeyThroughAMoveAndAMerge() throws Exception {
        try (Quorate node = Quorate.startSingle(directory, Services.of(Stock.SERVICE))) {
            ServiceClient<Stock.Change, Integer, Integer> stock = node.service(Stock.SERVICE);
            VShardId pens = KeySlot.vshardOf(Bytes.utf8("pen").toByteArray());
            GroupId first = node.vshards().groupOf(pens);
            GroupId second = node.vshards().addGroup(first);
            Watch.Position from = stock.readWithIndex("pen", 0).position();
            List<Integer> live = new CopyOnWriteArrayList<>();
            List<Integer> late = new CopyOnWriteArrayList<>();

            try (Watch _ = stock.watch("pen", from, change -> live.add(change.answer()))) {
                stock.write("pen", new Delivered(1));
                node.vshards().move(pens, second);
                assertThat(node.vshards().await(pens, Duration.ofMinutes(1))).isTrue();
                stock.write("pen", new Delivered(1));
                try (Watch ofGroup = stock.watchEvents(second, 0, _ -> {})) {
                    node.vshards().merge(second, first);
                    assertThat(ofGroup.ended())
                            .failsWithin(Duration.ofMinutes(1))
                            .withThrowableThat()
                            .withCauseInstanceOf(RejectedException.class);
                }
                stock.write("pen", new Delivered(1));
                try (Watch _ = stock.watch("pen", from, change -> late.add(change.answer()))) {
                    Trio.patiently().until(() -> live.size() >= 3 && late.size() >= 3);
                }
            }
            assertThat(live).containsExactly(1, 2, 3).isEqualTo(late);
        }
    }

    /// Cannot load the text "unloadable", and cannot encode "unencodable".
    private static final class Fragile
            implements MovableState<String, Void, Object, Map<String, Object>> {
        private final Map<String, Object> values = new TreeMap<>();

        @Override
        public Object apply(ServiceCommand<String> put) {
            Object value = put.command().equals("unencodable") ? new Object() : put.command();
            values.put(put.key(), value);
            return value instanceof String ? "" : value;
        }

        @Override
        public Object query(String key, Void unused) {
            return values.containsKey(key);
        }

        @Override
        public Map<String, Object> save() {
            return values;
        }

        @Override
        public Map<String, Object> save(String key) {
            return Map.of(key, values.get(key));
        }

        @Override
        public void load(Map<String, Object> saved) {
            if (saved.containsValue("unloadable")) {
                throw new IllegalStateException("bad value");
            }
            add(saved);
        }

        @Override
        public Collection<String> keys() {
            return values.keySet();
        }

        @Override
        public void add(Map<String, Object> saved) {
            values.putAll(saved);
        }

        @Override
        public void remove(String key) {
            values.remove(key);
        }
    }

    @Test
    @Tag("full")
    void aStateThatDoesNotLoadKeepsItsLogAndItsGroup() throws Exception {
        Service<String, Void, Object> service = Json.service("fragile", Fragile::new);
        String large = "x".repeat(1 << 20);
        prepareWithFrequentSaves();
        GroupId owner;
        try (Quorate node = Quorate.startSingle(directory, Services.of(service))) {
            ServiceClient<String, Void, Object> client =
                    node.service(service).withDeadline(Duration.ofMinutes(1));
            assertThatThrownBy(() -> client.write("k", "unencodable"))
                    .isInstanceOf(ServiceFailedException.class);
            client.write("{k}large", large);
            Trio.patiently()
                    .until(() ->
                            node.lifecycle().describe().contains("service fragile cannot encode"));

            VShardId vshard = KeySlot.vshardOf(Bytes.utf8("k").toByteArray());
            owner = node.vshards().groupOf(vshard);
            node.vshards().move(vshard, node.vshards().addGroup(owner));
            assertThat(node.vshards().await(vshard, Duration.ofMinutes(1))).isTrue();
            assertThat(node.vshards().groupOf(vshard)).isEqualTo(owner);

            client.write("k", "unloadable");
            client.write("{k}large", large);
            Trio.patiently()
                    .until(() ->
                            node.lifecycle().describe().contains("service fragile cannot load"));
        }
        assertThat(isSaved(owner)).isFalse();

        try (Quorate node = Quorate.startSingle(directory, Services.of(service))) {
            ServiceClient<String, Void, Object> client =
                    node.service(service).withDeadline(Duration.ofMinutes(1));
            assertThat(client.read("k")).isEqualTo(true);
            client.write("k", large);
            Trio.patiently()
                    .until(() -> isSaved(owner) && node.lifecycle() instanceof Lifecycle.Ready);
        }
    }

    private void prepareWithFrequentSaves() throws IOException {
        Map<String, String> settings =
                Map.of("journal.segment", "16MiB", "apply.flush-every", "200ms");
        Founders.prepare(
                new Founders.Plan(
                        List.of(new Founders.Founder(directory, "", "", "", settings)),
                        1,
                        1,
                        directory));
    }

    private boolean isSaved(GroupId group) throws IOException {
        String name = "g%016x-.*\\.state".formatted(group.value());
        try (Stream<Path> files = Files.list(directory.resolve("states"))) {
            return files.anyMatch(file -> file.getFileName().toString().matches(name));
        }
    }

    private static boolean isSaved(Path states) throws IOException {
        try (Stream<Path> files = Files.list(states)) {
            return files.anyMatch(file -> file.toString().endsWith(".state"));
        }
    }
}
