package dev.quorate.entities;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.quorate.entity.Entity;
import dev.quorate.entity.EntityException;
import dev.quorate.entity.EntityException.Kind;
import dev.quorate.entity.EntityHandle;
import dev.quorate.entity.EntityLimits;
import dev.quorate.entity.Sorted;
import dev.quorate.internal.rows.keyspace.CollectionStamps;
import dev.quorate.message.Read;
import dev.quorate.message.Refusal;
import dev.quorate.message.Write;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SequencedSet;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// What handlers may do, and the errors of everything else.
class HandlerTest {
    record Act() implements Write<String> {}

    record Peek() implements Read<String> {}

    record Unknown() implements Write<String> {}

    sealed interface Why {
        record Missing(long amount) implements Why {}
    }

    enum Colour {
        RED,
        GREEN,
        BLUE
    }

    record Point(Colour colour, int x) {}

    record Bag(Set<Point> points, Map<String, Set<Colour>> colours, SequencedSet<String> recent) {}

    record Fill(Bag bag) implements Write<Bag> {}

    record Key(String text, int number, Instant time, UUID id) {}

    record Threaded(Runnable task) {}

    private static final Sorted<Long, String> ROWS = Sorted.of("rows", Long.class, String.class);
    private static final Sorted<Key, Boolean> KEYS = Sorted.of("keys", Key.class, Boolean.class);
    private static final String LARGE = "x".repeat(EntityLimits.VALUE_BYTES - 2);

    private Consumer<EntityHandle<String>> action = _ -> {};
    private final List<String> fired = new ArrayList<>();
    private final Entity<String> type =
            Entity.of("thing", "new")
                    .with(ROWS)
                    .with(KEYS)
                    .onWrite(
                            Act.class,
                            (thing, _) -> {
                                action.accept(thing);
                                return "done";
                            })
                    .onRead(Peek.class, (thing, _) -> ((EntityHandle<String>) thing).set("read"))
                    .onTimer(thing -> {
                        fired.add(thing.key());
                        thing.put(ROWS, 1L, "fired");
                        if (thing.key().equals("bad")) {
                            throw new IllegalStateException("no");
                        }
                    });
    private final EntityTester<String> things = EntityTester.of(type);

    private void act(String key, Consumer<EntityHandle<String>> next) {
        action = next;
        things.ask(key, new Act());
    }

    private static void assertFails(Kind kind, String text, Runnable call) {
        assertThatThrownBy(call::run)
                .hasMessageContaining(text)
                .isInstanceOfSatisfying(
                        EntityException.class, error -> assertThat(error.kind()).isEqualTo(kind));
    }

    /// The handler writes first, and catches the error.
    private void assertUndone(Kind kind, String text, Consumer<EntityHandle<String>> bad) {
        act("a", thing -> thing.put(ROWS, -1L, "kept"));
        assertFails(
                kind,
                text,
                () ->
                        act(
                                "a",
                                thing -> {
                                    thing.set("changed");
                                    thing.put(ROWS, -1L, "changed");
                                    thing.wakeAt(thing.time());
                                    var _ = catchThrowable(() -> bad.accept(thing));
                                }));
        assertThat(
                        things.<String>inspect(
                                "a",
                                thing -> thing.get() + thing.range(ROWS).values() + thing.timer()))
                .isEqualTo("new[kept]Optional.empty");
    }

    @Test
    void badInputIsNamedAndChangesNothingEvenIfTheHandlerCatchesIt() {
        assertUndone(
                Kind.TOO_LARGE,
                "the value of entity thing has 1048577 bytes",
                thing -> thing.set(LARGE + "x"));
        assertUndone(Kind.UNSTORABLE, "collection rows", thing -> thing.put(ROWS, 1L, null));
        assertUndone(
                Kind.UNSTORABLE, "a key in collection rows", thing -> thing.put(ROWS, null, ""));
        assertUndone(
                Kind.UNKNOWN_COLLECTION,
                "other",
                thing -> thing.clear(Sorted.of("other", Long.class, Long.class)));
        assertFails(Kind.UNKNOWN_MESSAGE, "Unknown", () -> things.ask("a", new Unknown()));
        assertFails(Kind.UNSTORABLE, "surrogate", () -> things.ask("\ud800", new Act()));
        assertFails(Kind.UNSTORABLE, "Runnable", () -> Entity.of("t", new Threaded(null)));
        assertFails(Kind.UNSTORABLE, "wrap it in a record", () -> Entity.of("t", List.of(1L)));
        assertFails(
                Kind.UNSTORABLE,
                "Double",
                () -> type.with(Sorted.of("d", Double.class, Long.class)));
    }

    /// Rule K5: otherwise results would depend on a replica's speed or cache.
    @Test
    void limitsCountTheBytesOfOneCall() {
        assertUndone(
                Kind.TOO_LARGE,
                "writes more than",
                thing -> LongStream.range(0, 17).forEach(i -> thing.put(ROWS, i, LARGE)));
        assertUndone(
                Kind.TOO_LARGE,
                "reads more than",
                thing -> {
                    thing.put(ROWS, 0L, LARGE);
                    LongStream.range(0, 33).forEach(_ -> thing.range(ROWS).keys());
                });
        assertUndone(
                Kind.TOO_LARGE,
                "collections",
                thing ->
                        LongStream.range(0, 2_000)
                                .forEach(i -> {
                                    thing.clear(ROWS);
                                    thing.put(ROWS, i, "");
                                }));
    }

    /// Rule K1: a handle that outlives its call could change rows outside the log.
    @Test
    void aHandleEndsWithItsCallAndAReadCannotWrite() {
        List<EntityHandle<String>> leaked = new ArrayList<>();
        act("a", leaked::add);
        assertFails(
                Kind.HANDLE_CLOSED,
                "after its call",
                () -> act("b", _ -> leaked.getFirst().put(ROWS, 1L, "")));
        act(
                "a",
                thing ->
                        assertThat(
                                        CompletableFuture.supplyAsync(
                                                        () -> catchThrowable(thing::get),
                                                        Thread::startVirtualThread)
                                                .join())
                                .isInstanceOf(EntityException.class));
        assertFails(Kind.HANDLER_FAILED, "ClassCastException", () -> things.ask("a", new Peek()));
    }

    @Test
    void aRefusalHasItsReasonAndAStackOverflowFailsItsCall() {
        assertThatThrownBy(() ->
                        act(
                                "a",
                                _ -> {
                                    throw new Refusal(new Why.Missing(5));
                                }))
                .isInstanceOfSatisfying(
                        Refusal.class,
                        refusal -> {
                            assertThat(refusal.reason(Why.class)).contains(new Why.Missing(5));
                            assertThat(refusal.reason(String.class)).isEmpty();
                        });
        assertThatThrownBy(() ->
                        act(
                                "a",
                                _ -> {
                                    throw new IllegalStateException("why");
                                }))
                .isInstanceOf(EntityException.class)
                .hasRootCauseMessage("why");
        assertFails(
                Kind.HANDLER_FAILED,
                "StackOverflowError",
                () ->
                        act(
                                "a",
                                _ -> {
                                    throw new StackOverflowError();
                                }));
    }

    @Test
    void timersFireInTheOrderOfTimeAndKeyAndOneThatThrowsIsRetried() {
        Instant due = things.time().plusSeconds(5);
        List.of("c", "bad", "a").forEach(key -> act(key, thing -> thing.wakeAt(due)));
        act("z", thing -> thing.wakeAt(due.minusSeconds(1)));
        act("never", thing -> thing.wakeAt(Instant.MAX));
        assertFails(
                Kind.HANDLER_FAILED,
                "failed: key bad",
                () -> things.advance(Duration.ofSeconds(9)));
        // retried after one second, and after two more
        assertThat(fired).containsExactly("z", "a", "bad", "c", "bad", "bad");
        assertThat(things.<Long>inspect("bad", thing -> thing.size(ROWS))).isZero();
        act("bad", EntityHandle::delete);
        things.advance(Duration.ofDays(9));
        assertThat(fired).hasSize(6);
    }

    @Test
    void manyTimersOfOneMomentEachGetTheirCollection() {
        Instant due = things.time().plusSeconds(5);
        IntStream.range(0, 2_500).forEach(i -> act("k" + i, thing -> thing.wakeAt(due)));
        things.advance(Duration.ofSeconds(9));
        assertThat(Set.copyOf(fired)).hasSize(2_500).hasSameSizeAs(fired);
    }

    @Test
    void keysSortByTheirComponents() {
        Random random = new Random(1);
        List<String> texts = List.of("", "\0", "\0\1", "a", "a\0", "ab", "é");
        SortedSet<Key> keys =
                new TreeSet<>(
                        Comparator.comparing(Key::text)
                                .thenComparingInt(Key::number)
                                .thenComparing(Key::time)
                                .thenComparing(key -> key.id().toString()));
        for (int i = 0; i < 500; i++) {
            keys.add(
                    new Key(
                            texts.get(random.nextInt(texts.size())),
                            random.nextInt(-1, 2),
                            Instant.ofEpochMilli(random.nextInt(-2, 3) * 700L),
                            new UUID(random.nextLong(), 1)));
        }
        act("a", thing -> keys.forEach(key -> thing.put(KEYS, key, true)));
        assertThat(things.<List<Key>>inspect("a", thing -> thing.range(KEYS).keys()))
                .isEqualTo(List.copyOf(keys));
    }

    @Test
    void setsAndMapsAreSortedUnlessTheyHaveAnOrder() {
        Map<String, Set<Colour>> colours = new HashMap<>();
        colours.put("z", new HashSet<>(List.of(Colour.BLUE, Colour.RED)));
        colours.put("a", EnumSet.of(Colour.GREEN));
        Bag bag =
                new Bag(
                        Set.of(new Point(Colour.RED, 2), new Point(Colour.RED, 1)),
                        colours,
                        new LinkedHashSet<>(List.of("z", "a")));
        Bag stored =
                EntityTester.of(
                                Entity.of("bag", bag)
                                        .onWrite(Fill.class, (one, fill) -> one.set(fill.bag())))
                        .ask("a", new Fill(bag));
        assertThat(stored)
                .isEqualTo(bag)
                .hasToString(
                        "Bag[points=[Point[colour=RED, x=1], Point[colour=RED, x=2]],"
                                + " colours={a=[GREEN], z=[RED, BLUE]}, recent=[z, a]]");
    }

    @Test
    void manyNewCollectionsShareNoRowsWithThoseOfTheNextCall() {
        record Refill(int times) implements Write<Boolean> {}
        Sorted<Integer, Integer> all = Sorted.of("all", Integer.class, Integer.class);
        EntityTester<Long> lists =
                EntityTester.of(
                        Entity.of("list", 0L)
                                .with(all)
                                .onWrite(
                                        Refill.class,
                                        (list, refill) -> {
                                            for (int i = 0; i < refill.times(); i++) {
                                                list.clear(all);
                                                list.put(all, 1, i);
                                            }
                                            return true;
                                        }));

        lists.ask("{slot}a", new Refill(CollectionStamps.PER_SLOT + 1));
        lists.ask("{slot}b", new Refill(1));

        assertThat(lists.<List<Integer>>inspect("{slot}a", list -> list.range(all).values()))
                .containsExactly(CollectionStamps.PER_SLOT);
    }
}
