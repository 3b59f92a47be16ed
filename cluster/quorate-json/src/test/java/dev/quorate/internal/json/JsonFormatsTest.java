package dev.quorate.internal.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.quorate.internal.mapping.JsonMapping;
import dev.quorate.service.Codec;
import dev.quorate.service.Since;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

/// What is saved loads back equal, also between releases; what would not is refused by name.
class JsonFormatsTest {
    private static final JsonFormats FORMATS = new JsonFormats(List.of());

    /// The mapper of release 24ff7e1, with the modules that it finds under Spring Boot.
    private static final ObjectMapper RELEASED =
            JsonMapping.builder(StreamReadConstraints.builder(), List.of(), /* isExact= */ false)
                    .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
                    .build();

    private static final ZonedDateTime PARIS =
            ZonedDateTime.parse("2020-10-25T02:30+01:00[Europe/Paris]");

    private static <T> Codec<T> state(Class<T> type) {
        return FORMATS.codec(
                JsonFormats.Use.STATE, JsonMapper.shared().constructType(type), "the state");
    }

    private static <T> T reloaded(Class<T> type, T value) {
        Codec<T> codec = state(type);
        T loaded = codec.decode(codec.encode(value));
        assertThat(codec.encode(loaded).toUtf8()).isEqualTo(codec.encode(value).toUtf8());
        return loaded;
    }

    record Values(
            Instant at,
            Duration lasts,
            LocalDate day,
            ZonedDateTime zoned,
            OffsetDateTime offset,
            ZoneId zone,
            Optional<Schema> shape,
            OptionalLong count,
            BigDecimal amount,
            EnumSet<Way> ways,
            String text) {}

    sealed interface Schema {}

    record Point(int x, int y) implements Schema {}

    record Group(List<Schema> parts, Set<String> tags) implements Schema {}

    enum Special implements Schema {
        EMPTY,
        ALL {}
    }

    @Test
    void timesOptionalsAndSealedTypesLoadBackEqual() {
        Schema shape =
                new Group(
                        List.of(new Point(1, 2), Special.EMPTY, Special.ALL),
                        new LinkedHashSet<>(List.of("z", "m", "a")));
        Values values =
                new Values(
                        Instant.ofEpochSecond(-1, 1),
                        Duration.ofMillis(-1_500),
                        LocalDate.EPOCH,
                        PARIS,
                        PARIS.toOffsetDateTime(),
                        PARIS.getZone(),
                        Optional.of(shape),
                        OptionalLong.empty(),
                        new BigDecimal("1.10"),
                        EnumSet.of(Way.CARD),
                        "\ud800");

        assertThat(reloaded(Values.class, values)).isEqualTo(values).hasToString(values.toString());
    }

    record Nested(List<Map<String, Integer>> maps, List<Set<String>> sets, Queue<Integer> queue) {
        void add(String key) {
            maps.forEach(map -> map.put(key, 1));
            sets.forEach(set -> set.add(key));
            queue.add((int) key.charAt(0));
        }
    }

    @Test
    void collectionsBehindInterfacesContinueInTheirKindOfOrder() {
        Nested live =
                new Nested(
                        List.of(
                                new LinkedHashMap<>(),
                                new TreeMap<>(),
                                new TreeMap<>(Comparator.reverseOrder()),
                                new HashMap<>()),
                        List.of(
                                new LinkedHashSet<>(),
                                new TreeSet<>(),
                                new TreeSet<>(Comparator.reverseOrder()),
                                new HashSet<>()),
                        new PriorityQueue<>());
        Nested loaded = reloaded(Nested.class, live);

        for (String key : List.of("m", "z", "a", "q", "b")) {
            live.add(key);
            loaded.add(key);
            assertThat(loaded).hasToString(live.toString());
            loaded = reloaded(Nested.class, loaded);
        }
    }

    record Name(String text) {}

    record Keys(
            Map<Point, Integer> records,
            Map<Schema, Integer> shapes,
            Map<Name, Integer> names,
            Map<List<Long>, Integer> lists,
            Map<Instant, Integer> times,
            Map<ZonedDateTime, Integer> zoned,
            Map<Special, Integer> constants,
            Map<String, Integer> texts) {}

    @Test
    void mapsHaveAnyReasonableKey() {
        Keys keys =
                new Keys(
                        Map.of(new Point(1, 2), 1, new Point(0, 0), 2),
                        Map.of(new Point(1, 2), 1, Special.EMPTY, 2),
                        Map.of(new Name("a"), 1),
                        Map.of(List.of(1L, 2L), 1),
                        Map.of(Instant.EPOCH, 1),
                        Map.of(PARIS, 1),
                        Map.of(Special.ALL, 1, Special.EMPTY, 2),
                        Map.of("k".repeat(60_000), 1, "😀", 2));

        assertThat(reloaded(Keys.class, keys)).isEqualTo(keys);
    }

    record Older(
            Instant at,
            Duration lasts,
            Optional<Schema> shape,
            Map<String, Long> counts,
            Set<String> tags) {}

    private static Older older() {
        Map<String, Long> counts = new LinkedHashMap<>();
        counts.put("z", 1L);
        counts.put("b", 2L);
        return new Older(
                Instant.ofEpochSecond(7, 1),
                Duration.ofMillis(1_500),
                Optional.of(new Point(1, 2)),
                counts,
                new LinkedHashSet<>(List.of("z", "a")));
    }

    @Test
    void bothReleasesLoadTheStatesOfEachOther() throws IOException {
        Codec<Older> codec = state(Older.class);

        assertThat(RELEASED.readValue(codec.encode(older()).toByteArray(), Older.class))
                .isEqualTo(older());
        assertThat(codec.decode(Bytes.wrap(RELEASED.writeValueAsBytes(older()))))
                .isEqualTo(older());
    }

    @Test
    void unversionedEntriesHaveTheBytesAndTheMeaningOfTheRelease() throws IOException {
        Codec<Older> legacy = RequestCodec.of(Older.class).legacy();
        String written = RELEASED.writeValueAsString(older());

        assertThat(legacy.encode(older()).toUtf8()).isEqualTo(written);
        assertThat(legacy.decode(Bytes.utf8(written)))
                .hasToString(RELEASED.readValue(written, Older.class).toString());
    }

    @Test
    void aMapOfAReleasedStateStaysSortedInRepliesAndKeepsItsDigest() throws IOException {
        Codec<Older> codec = state(Older.class);
        Older loaded = codec.decode(Bytes.wrap(RELEASED.writeValueAsBytes(older())));
        assertThat(codec.digest(codec.encode(loaded)))
                .isEqualTo(codec.digest(codec.encode(older())));

        loaded.counts().put("a", 3L);

        Codec<Older> replies = RequestCodec.of(Older.class);
        assertThat(replies.decode(replies.encode(loaded)).counts().keySet())
                .containsExactly("a", "b", "z");
        assertThat(reloaded(Older.class, loaded).counts().keySet()).containsExactly("b", "z", "a");
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
    @JsonSubTypes(@JsonSubTypes.Type(Dog.class))
    interface Animal {}

    record Dog(UUID id) implements Animal {}

    sealed interface Result<T> {}

    record Found<T>(T value) implements Result<T> {}

    static final class Bean {
        private final Map<String, Animal> animals = new TreeMap<>();

        @JsonInclude(JsonInclude.Include.NON_EMPTY)
        public SequencedMap<Long, byte[]> files = new LinkedHashMap<>();

        public Result<Long> result = new Found<>(0L);
        public AtomicLong counter = new AtomicLong();
        public Map.Entry<String, Long> entry = Map.entry("a", 1L);
        public Bean next;

        public Map<String, Animal> getAnimals() {
            return animals;
        }
    }

    @Test
    void beansAndAnnotationsOfJacksonWork() {
        Bean bean = new Bean();
        bean.getAnimals().put("rex", new Dog(new UUID(1, 2)));
        bean.result = new Found<>(5L);
        bean.next = new Bean();
        bean.next.files.put(1L, new byte[] {1});

        Bean loaded = reloaded(Bean.class, bean);

        assertThat(loaded.getAnimals()).isEqualTo(bean.getAnimals());
        assertThat(loaded.result).isEqualTo(bean.result);
    }

    sealed interface Statement {}

    sealed interface Table extends Statement {
        record Drop() implements Table {}
    }

    sealed interface Index extends Statement {
        record Drop() implements Index {}
    }

    sealed interface Job {
        record Run(Map<String, List<Runnable>> steps) implements Job {}
    }

    record Twice(Optional<Optional<String>> text) {}

    record ByArray(Map<int[], String> names) {}

    record Locked(Opaque inner) {}

    static final class Opaque {}

    record Unsortable(TreeMap<Point, String> names) {}

    @Test
    void aTypeThatCannotBeLoadedIsNamedWithItsPath() {
        assertThatThrownBy(() -> state(Statement.class))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("Table$Drop", "Index$Drop");
        assertThatThrownBy(() -> state(Job.class))
                .hasMessageContaining("java.lang.Runnable at Job(Run).steps[][] in the state");
        assertThatThrownBy(() -> state(Twice.class)).hasMessageContaining("at Twice.text");
        assertThatThrownBy(() -> state(ByArray.class))
                .hasMessageContaining("at ByArray.names[key]");
        assertThatThrownBy(() -> state(Locked.class))
                .hasMessageContaining("Opaque at Locked.inner");
        assertThatThrownBy(() -> state(Unsortable.class))
                .hasMessageContaining("at Unsortable.names");
    }

    static final class Lossy {
        public Map<String, Object> cells;
        long hidden;
    }

    @Test
    void aTypeThatLosesInformationIsNamedInAWarning() {
        assertThat(TypeCheck.of(RELEASED, RELEASED.constructType(Lossy.class), "s").warnings())
                .satisfiesExactly(
                        first -> assertThat(first).contains("Object at Lossy.cells[]"),
                        second -> assertThat(second).contains("long at Lossy.hidden"));
    }

    sealed interface Payment {}

    record Pay(long amount, @Since(2) long fee, Way way) implements Payment {}

    @Since(3)
    record Refund() implements Payment {}

    record Several(List<Payment> all) implements Payment {}

    enum Way {
        CASH,
        @Since(4)
        CARD
    }

    @Test
    void aCommandNeedsTheVersionOfThePartsThatItUses() {
        Codec<Payment> codec = RequestCodec.of(Payment.class);

        assertThat(codec.version()).isEqualTo(4);
        assertThat(codec.versionOf(new Pay(1, 0, Way.CASH))).isEqualTo(1);
        assertThat(codec.versionOf(new Pay(1, 5, Way.CASH))).isEqualTo(2);
        assertThat(codec.versionOf(new Several(List.of(new Refund())))).isEqualTo(3);
        assertThat(codec.versionOf(new Pay(1, 0, Way.CARD))).isEqualTo(4);
    }
}
