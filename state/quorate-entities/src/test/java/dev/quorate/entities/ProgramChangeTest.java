package dev.quorate.entities;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import dev.quorate.api.Outcome;
import dev.quorate.entity.Entity;
import dev.quorate.entity.EntityHandle;
import dev.quorate.entity.EntityView;
import dev.quorate.entity.Sorted;
import dev.quorate.internal.entity.EntityType;
import dev.quorate.message.Transient;
import dev.quorate.message.Write;
import dev.quorate.node.RejectedException;
import dev.quorate.types.Bytes;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// What one program does with the data of another (rules V2 to V8).
class ProgramChangeTest {
    record Line(String sku) {}

    record Cart(String owner, List<Line> lines) {}

    record GiftLine(String sku, @Nullable String wrapping, double discount) {}

    record GiftCart(String owner, List<GiftLine> lines, @Nullable String coupon) {}

    record Run() implements Write<Void> {}

    record Archive(Cart cart) implements Write<Void> {}

    private static final Sorted<Long, Cart> HISTORY = Sorted.of("history", Long.class, Cart.class);
    private static final Sorted<Long, GiftCart> GIFT_HISTORY =
            Sorted.of("history", Long.class, GiftCart.class);
    private static final GiftLine BOOK = new GiftLine("book", "blue", -0.0);
    private static final GiftLine PEN = new GiftLine("pen", "red", 1e300);
    private static final GiftCart FULL = new GiftCart("ada", List.of(BOOK, PEN), "WINTER");

    private static <S> Entity<S> running(Entity<S> type, Consumer<EntityHandle<S>> handler) {
        return type.onWrite(
                        Run.class,
                        (entity, _) -> {
                            handler.accept(entity);
                            return null;
                        })
                .onWrite(Archive.class, (_, _) -> null);
    }

    private static <S> EntityTester<S> storing(S initial, S value) {
        EntityTester<S> tester =
                EntityTester.of(running(Entity.of("cart", initial), entity -> entity.set(value)));
        tester.ask("k", new Run());
        return tester;
    }

    /// Lets the earlier program run a handler after a rollback, and returns to the later one.
    private static EntityTester<GiftCart> afterRollback(Consumer<EntityHandle<Cart>> handler) {
        Entity<Cart> earlier =
                running(Entity.of("cart", new Cart("", List.of())).with(HISTORY), handler);
        Entity<GiftCart> later =
                running(
                        Entity.of("cart", new GiftCart("", List.of(), null)).with(GIFT_HISTORY),
                        cart -> cart.set(FULL));
        EntityTester<GiftCart> upgraded = EntityTester.of(earlier).deploy(later);
        upgraded.ask("k", new Run());
        EntityTester<Cart> rolledBack = upgraded.deploy(earlier);
        rolledBack.ask("k", new Run());
        return rolledBack.deploy(later);
    }

    private static GiftCart cartAfter(UnaryOperator<Cart> change) {
        return afterRollback(cart -> cart.set(change.apply(cart.get())))
                .inspect("k", EntityView::get);
    }

    @Test
    void unknownFieldsSurviveAWriteExactly() {
        assertThat(cartAfter(cart -> new Cart("bo", cart.lines())))
                .isEqualTo(new GiftCart("bo", FULL.lines(), "WINTER"));
        assertThat(
                        cartAfter(cart ->
                                new Cart(
                                        "ada",
                                        cart.lines().stream()
                                                .map(one -> new Line(one.sku()))
                                                .toList())))
                .isEqualTo(FULL);
    }

    @Test
    void unknownFieldsSurviveAWriteWithoutARead() {
        assertThat(
                        afterRollback(cart -> cart.set(new Cart("bo", List.of())))
                                .<GiftCart>inspect("k", EntityView::get))
                .isEqualTo(new GiftCart("bo", List.of(), "WINTER"));
    }

    record Invoice(long total) {
        public boolean isPaid() {
            return false;
        }
    }

    record PaidInvoice(long total, boolean paid) {}

    @Test
    void aGetterOfTheEarlierProgramDoesNotReplaceAStoredField() {
        Entity<Invoice> earlier =
                running(Entity.of("cart", new Invoice(0)), one -> one.set(one.get()));
        Entity<PaidInvoice> later =
                running(
                        Entity.of("cart", new PaidInvoice(0, false)),
                        one -> one.set(new PaidInvoice(5, true)));
        EntityTester<PaidInvoice> upgraded = EntityTester.of(earlier).deploy(later);
        upgraded.ask("k", new Run());
        EntityTester<Invoice> rolledBack = upgraded.deploy(earlier);
        rolledBack.ask("k", new Run());

        assertThat(rolledBack.deploy(later).<PaidInvoice>inspect("k", EntityView::get).paid())
                .isTrue();
    }

    @JsonIgnoreProperties("name")
    record Greet(@Nullable String first) implements Write<Void> {}

    @Test
    void aMessageFromBeforeASplitIsNotReadWithoutItsContent() {
        EntityType type = Entity.of("user", 0L).onWrite(Greet.class, (_, _) -> null).type();
        EntityType.Handler handler = type.handlerOf(new Greet(""));

        assertThat(type.read(handler, Bytes.utf8("{\"name\":\"Ada L\",\"first\":\"Ada\"}")))
                .isEqualTo(new Greet("Ada"));
        assertThatThrownBy(() -> type.read(handler, Bytes.utf8("{\"name\":\"Ada L\"}")))
                .hasMessageContaining("message Greet.name");
    }

    @Test
    void unknownFieldsFollowTheirObjects() {
        assertThat(cartAfter(cart -> new Cart("ada", cart.lines().reversed())).lines())
                .containsExactly(PEN, BOOK);
        assertThat(cartAfter(cart -> new Cart("ada", cart.lines().subList(1, 2))).lines())
                .containsExactly(PEN);
        assertThat(
                        cartAfter(cart ->
                                        new Cart(
                                                "ada",
                                                List.of(
                                                        cart.lines().get(0),
                                                        cart.lines().get(1),
                                                        new Line("ink"))))
                                .lines())
                .containsExactly(BOOK, PEN, new GiftLine("ink", null, 0));

        EntityTester<GiftCart> moved =
                afterRollback(cart -> {
                    cart.put(HISTORY, 1L, cart.get());
                    cart.set(new Cart("bo", cart.get().lines()));
                });
        assertThat(moved.<Optional<GiftCart>>inspect("k", cart -> cart.get(GIFT_HISTORY, 1L)))
                .contains(FULL);
        assertThat(moved.<GiftCart>inspect("k", EntityView::get).coupon()).isEqualTo("WINTER");
    }

    @Test
    void aWriteThatWouldLoseAnUnknownFieldIsRetryable() {
        List<Consumer<EntityHandle<Cart>>> handlers =
                List.of(
                        cart ->
                                cart.set(
                                        new Cart(
                                                "ada",
                                                cart.get().lines().stream()
                                                        .map(one -> new Line(one.sku() + "s"))
                                                        .toList())),
                        cart -> {
                            cart.put(HISTORY, 1L, cart.get());
                            cart.put(HISTORY, 2L, cart.get());
                            Cart second = cart.get(HISTORY, 2L).orElseThrow();
                            cart.put(HISTORY, 1L, new Cart("shifted", second.lines()));
                            cart.delete();
                        },
                        cart -> cart.send("cart", "other", new Archive(cart.get())),
                        cart -> {
                            cart.put(HISTORY, 1L, new Cart("closed", cart.get().lines()));
                            cart.set(new Cart("", List.of()));
                        },
                        cart -> {
                            Cart old = cart.get();
                            cart.delete();
                            cart.put(HISTORY, 1L, new Cart("closed", old.lines()));
                        });
        for (Consumer<EntityHandle<Cart>> handler : handlers) {
            assertThatThrownBy(() -> afterRollback(handler))
                    .isInstanceOfSatisfying(
                            RejectedException.class,
                            later ->
                                    assertThat(later.outcome().retry())
                                            .isEqualTo(Outcome.Retry.LATER))
                    .hasMessageContaining("this program lacks");
        }
    }

    @Test
    void anEntityWithUnknownFieldsCanBeDeleted() {
        EntityTester<GiftCart> tester =
                afterRollback(cart -> {
                    if (!cart.get().owner().isEmpty()) {
                        cart.delete();
                    }
                });
        assertThat(tester.<Boolean>inspect("k", EntityView::exists)).isFalse();
    }

    record Note(String text, long cents) {}

    record ShortNote(String text, long cents) {
        ShortNote {
            text = text.substring(0, Math.min(4, text.length()));
        }
    }

    record Swapped(@JsonProperty("b") long a, @JsonProperty("a") long b) {}

    record Pair(long a, long b) {}

    private static final Entity<ShortNote> SHORT =
            running(
                    Entity.of("cart", new ShortNote("", 0)),
                    note -> note.set(new ShortNote(note.get().text(), 1)));

    @Test
    void aSampleThatWouldBeChangedRefusesTheStart() {
        assertThatThrownBy(() -> storing(new Note("", 0), new Note("refund", 5)).deploy(SHORT))
                .hasMessageContaining("key ‹k")
                .hasMessageContaining("allowChange(\"value.text\")");
        assertThatThrownBy(() ->
                        storing(new Pair(0, 0), new Pair(1, 2))
                                .deploy(running(Entity.of("cart", new Swapped(0, 0)), _ -> {})))
                .hasMessageContaining("value.a is read as another value");
    }

    @Test
    void anAllowedChangeLetsTheEarlierProgramReturn() {
        Entity<Pair> earlier =
                running(Entity.of("cart", new Pair(0, 0)), pair -> pair.set(new Pair(1, 2)));
        Entity<Swapped> later =
                running(Entity.of("cart", new Swapped(0, 0)), _ -> {}).allowChange("value.a");
        EntityTester<Pair> tester = EntityTester.of(earlier);
        tester.ask("k", new Run());

        assertThatThrownBy(() -> tester.deploy(later)).hasMessageContaining("value.b");
        assertThat(
                        tester.deploy(later.allowChange("value.b"))
                                .deploy(earlier)
                                .<Pair>inspect("k", EntityView::get))
                .isEqualTo(new Pair(1, 2));
    }

    /// Stores more values than there are samples, of which the last one is too long.
    private static EntityTester<Note> withRareValue() {
        EntityTester<Note> tester =
                EntityTester.of(
                        running(
                                Entity.of("cart", new Note("", 0)),
                                note ->
                                        note.set(
                                                new Note(
                                                        note.key().endsWith("rare")
                                                                ? "refund"
                                                                : "ok",
                                                        5))));
        IntStream.range(0, 300).forEach(i -> tester.ask("{a}" + i, new Run()));
        tester.ask("{a}rare", new Run());
        return tester;
    }

    @Test
    void aRareValueFailsItsCallsAndIsRepairedAsJson() {
        EntityTester<ShortNote> strict = withRareValue().deploy(SHORT);
        assertThatThrownBy(() -> strict.ask("{a}rare", new Run()))
                .hasMessageContaining("value.text");
        strict.ask("{a}1", new Run());

        EntityTester<ShortNote> repairing =
                strict.deploy(SHORT.backfillJson("shorten", ProgramChangeTest::shortened));
        repairing.backfill();
        assertThat(repairing.<ShortNote>inspect("{a}rare", EntityView::get))
                .isEqualTo(new ShortNote("back", 5));
    }

    private static JsonNode shortened(JsonNode note) {
        return note.get("text").asString().equals("refund")
                ? ((ObjectNode) note).put("text", "back")
                : note;
    }

    record Reading(double change, BigDecimal price, BigDecimal tax) {}

    @Test
    void aRepairChangesExactlyTheNumbersThatItSets() {
        BigDecimal tax = new BigDecimal("0.12345678901234567890");
        Reading initial = new Reading(0, BigDecimal.ZERO, BigDecimal.ZERO);
        Reading stored = new Reading(-0.0, new BigDecimal("1.5"), tax);
        Reading expected = new Reading(-0.0, new BigDecimal("1.50"), tax);
        Entity<Reading> plain = running(Entity.of("cart", initial), _ -> {});
        EntityTester<Reading> repairing =
                storing(initial, stored)
                        .deploy(
                                plain.backfillJson(
                                        "cents",
                                        json ->
                                                ((ObjectNode) json)
                                                        .put("price", expected.price())));

        repairing.backfill();

        assertThat(repairing.<Reading>inspect("k", EntityView::get)).isEqualTo(expected);
    }

    @Test
    void aSampleThatABackfillRepairsRefusesNoStart() {
        Sorted<Long, Note> notes = Sorted.of("notes", Long.class, Note.class);
        Sorted<Long, ShortNote> shortNotes = Sorted.of("notes", Long.class, ShortNote.class);
        Entity<Long> strict = running(Entity.of("cart", 0L).with(shortNotes), _ -> {});
        EntityTester<Long> tester =
                EntityTester.of(
                        running(
                                Entity.of("cart", 0L).with(notes),
                                cart -> cart.put(notes, 1L, new Note("refund", 5))));
        tester.ask("k", new Run());

        assertThatThrownBy(() -> tester.deploy(strict))
                .hasMessageContaining("collection notes.element.text");
        EntityTester<Long> repairing =
                tester.deploy(
                        strict.backfillJson("shorten", shortNotes, ProgramChangeTest::shortened));
        repairing.backfill();
        assertThat(repairing.<Optional<ShortNote>>inspect("k", cart -> cart.get(shortNotes, 1L)))
                .contains(new ShortNote("back", 5));
    }

    @Test
    void aBackfillThatFailsLeavesItsEntityAndHasNotEnded() {
        Entity<Note> plain = running(Entity.of("cart", new Note("", 0)), _ -> {});
        EntityTester<Note> failing =
                storing(new Note("", 0), new Note("a", 5))
                        .deploy(
                                plain.backfill(
                                        "upper",
                                        note -> {
                                            note.set(new Note("A", 5));
                                            throw new IllegalStateException("no capital");
                                        }));
        assertThatThrownBy(failing::backfill)
                .hasMessageContaining("key k")
                .hasMessageContaining("no capital");
        assertThat(failing.<Note>inspect("k", EntityView::get).text()).isEqualTo("a");
        assertThatThrownBy(() -> failing.deploy(plain.requires("upper")))
                .hasMessageContaining("requires the backfill upper");

        EntityTester<Note> corrected =
                failing.deploy(plain.backfill("upper", note -> note.set(new Note("A", 5))));
        corrected.backfill();
        assertThat(
                        corrected
                                .deploy(plain.requires("upper"))
                                .<Note>inspect("k", EntityView::get)
                                .text())
                .isEqualTo("A");
    }

    @JsonIgnoreProperties("cents")
    record Balance(String text, long balance) {}

    @Test
    void aFieldIsNotRetiredBesideTheBackfillThatNeedsIt() {
        Entity<Balance> converting =
                running(Entity.of("cart", new Balance("", 0)), _ -> {})
                        .backfillJson(
                                "convert",
                                json -> ((ObjectNode) json).set("balance", json.get("cents")));

        assertThatThrownBy(() -> storing(new Note("", 0), new Note("a", 5)).deploy(converting))
                .hasMessageContaining(
                        "value.cents is retired before the backfill convert has ended");
    }

    /// Its last field leads to 2^40 paths.
    static final class Shared {
        public long count;
        @JsonIgnore final Object graph = GRAPH;
    }

    private static final Object GRAPH =
            Stream.iterate(List.<Object>of(), inner -> List.<Object>of(inner, inner))
                    .skip(40)
                    .findFirst()
                    .orElseThrow();

    @Test
    void aSampleWithAVastGraphOfObjectsIsOnlyReadBack() {
        Shared stored = new Shared();
        stored.count = 7;
        EntityTester<Shared> next =
                storing(new Shared(), stored)
                        .deploy(running(Entity.of("cart", new Shared()), _ -> {}));

        assertThat(next.<Shared>inspect("k", EntityView::get).count).isEqualTo(7);
    }

    record User(String name, @JsonIgnore @Nullable String passwordHash) {}

    record Cached(String name, @Transient @Nullable String greeting) {}

    @Test
    void anIgnoredFieldIsNotDroppedSilently() {
        assertThatThrownBy(() -> storing(new User("", null), new User("ada", "secret")))
                .hasMessageContaining("User.passwordHash is ignored by an annotation");
        assertThat(
                        storing(new Cached("", null), new Cached("ada", "hello"))
                                .<Cached>inspect("k", EntityView::get))
                .isEqualTo(new Cached("ada", null));
    }

    record Tag(Set<String> tags) implements Write<Void> {}

    @Test
    void theOrderOfASetIsNoPartOfAMessagesIdentity() {
        EntityType type = Entity.of("tagged", 0L).onWrite(Tag.class, (_, _) -> null).type();

        assertThat(type.sorted("Tag", Bytes.utf8("{\"tags\":[\"z\",\"a\"]}")).toUtf8())
                .isEqualTo("{\"tags\":[\"a\",\"z\"]}");
    }

    record Route(Map<String, Long> stops, Set<String> tags) {}

    @Test
    void linkedMapsAndSetsKeepTheirOrder() {
        Map<String, Long> stops = new LinkedHashMap<>();
        List.of("Oslo", "Bergen", "Tromso").forEach(stop -> stops.put(stop, 1L));
        Route read =
                storing(
                                new Route(Map.of(), Set.of()),
                                new Route(stops, new LinkedHashSet<>(List.of("z", "a"))))
                        .inspect("k", EntityView::get);

        assertThat(read.stops().keySet()).containsExactly("Oslo", "Bergen", "Tromso");
        assertThat(read.tags()).containsExactly("z", "a");
    }
}
