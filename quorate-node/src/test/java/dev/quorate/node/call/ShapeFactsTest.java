package dev.quorate.node.call;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import dev.quorate.entity.Entity;
import dev.quorate.entity.EntityType;
import dev.quorate.entity.Tasks;
import dev.quorate.message.Write;
import dev.quorate.node.json.Shape;
import dev.quorate.node.json.ShapeFacts;
import dev.quorate.service.Since;
import java.io.IOException;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// The changes that keep names and kinds, and still make a program misread its data (ADR 109).
@SuppressWarnings("SameNameButDifferent") // they stand for the releases of one class
class ShapeFactsTest {
    enum Stage {
        NEW,
        PAID
    }

    enum LaterStage {
        NEW,
        @Since(2)
        CANCELLED,
        PAID
    }

    record Numbered(@JsonFormat(shape = JsonFormat.Shape.NUMBER) Stage stage) {}

    record Renumbered(@JsonFormat(shape = JsonFormat.Shape.NUMBER) LaterStage stage) {}

    record Named(Stage stage) {}

    record Extended(LaterStage stage) {}

    record Flat(@Nullable String parent) {}

    record Tree(@Nullable Tree parent) {}

    record Limited(@Since(2) Long limit) {
        Limited {
            limit = limit == null ? 5L : limit;
        }
    }

    record LimitedOtherwise(@Since(2) Long limit) {
        LimitedOtherwise {
            limit = limit == null ? 7L : limit;
        }
    }

    interface First {
        final class Reader extends JsonDeserializer<Long> {
            @Override
            public Long deserialize(JsonParser in, DeserializationContext context)
                    throws IOException {
                return in.getLongValue();
            }
        }

        record Price(@JsonDeserialize(using = Reader.class) Long cents) {}
    }

    interface Moved {
        final class Reader extends JsonDeserializer<Long> {
            @Override
            public Long deserialize(JsonParser in, DeserializationContext context)
                    throws IOException {
                return in.getLongValue();
            }
        }

        record Price(@JsonDeserialize(using = Reader.class) Long cents) {}
    }

    interface Changed {
        final class Reader extends JsonDeserializer<Long> {
            @Override
            public Long deserialize(JsonParser in, DeserializationContext context)
                    throws IOException {
                return in.getLongValue() * 100;
            }
        }

        record Price(@JsonDeserialize(using = Reader.class) Long cents) {}
    }

    record Aliased(@JsonAlias("mother") @Nullable String parent) {}

    static final class Page {
        private final String eTag;
        private final @Nullable Tree tree;

        @JsonCreator
        Page(@JsonProperty("eTag") String eTag, @JsonProperty("tree") @Nullable Tree tree) {
            this.eTag = eTag;
            this.tree = tree;
        }

        public String getETag() {
            return eTag;
        }

        public @Nullable Tree getTree() {
            return tree;
        }
    }

    interface Before {
        record Charge(long price) implements Write<Long> {}
    }

    interface Unmarked {
        record Charge(long price, int quantity) implements Write<Long> {}
    }

    interface Marked {
        record Charge(long price, @Since(2) int quantity) implements Write<Long> {}
    }

    private static Shape shapeOf(Object initial) {
        return ShapeComparison.shapeOf(Entity.of("order", initial).type());
    }

    private static ShapeComparison compare(@Nullable Shape stored, Shape own, boolean isShared) {
        return new ShapeComparison(
                stored,
                own,
                new ShapeComparison.Situation(
                        new EntityType.Changes(Set.of(), Set.of()),
                        2,
                        isShared,
                        /* isRollback= */ false));
    }

    private static String change(Object before, Object after) {
        Shape stored = compare(null, shapeOf(before), /* isShared= */ false).merged();
        return String.join(
                "; ", compare(stored, shapeOf(after), /* isShared= */ false).differences());
    }

    @Test
    void thePositionOfAConstantCountsOnlyWhereItIsStored() {
        assertThat(change(new Numbered(Stage.NEW), new Renumbered(LaterStage.NEW)))
                .contains("value.stage.PAID", "position 1", "position 2");
        assertThat(change(new Named(Stage.NEW), new Extended(LaterStage.NEW))).isEmpty();
    }

    @Test
    void aFieldDoesNotBecomeRecursive() {
        assertThat(change(new Flat(null), new Tree(null))).contains("value.parent was String");
    }

    @Test
    void theDefaultOfAFieldThatIsLeftOutStays() {
        assertThat(change(new Limited(1L), new LimitedOtherwise(1L)))
                .contains("value.limit is 5", "be 7");
    }

    @Test
    void aDefaultIsFixedBeforeItsVersionIsActive() {
        var first =
                new ShapeComparison.Situation(
                        new EntityType.Changes(Set.of(), Set.of()),
                        1,
                        /* isShared= */ false,
                        /* isRollback= */ false);
        Shape stored = new ShapeComparison(null, shapeOf(new Limited(5L)), first).merged();
        assertThat(new ShapeComparison(stored, shapeOf(new Limited(5L)), first).differences())
                .isEmpty();
        assertThat(
                        new ShapeComparison(stored, shapeOf(new LimitedOtherwise(7L)), first)
                                .differences())
                .singleElement()
                .asString()
                .contains("value.limit is 5");
    }

    record Dated(@Nullable String parent, @Since(2) LocalDate day) {
        Dated {
            day = day == null ? LocalDate.now(ZoneOffset.UTC) : day;
        }
    }

    @Test
    void aNewFieldHasAConstantDefault() {
        assertThat(change(new Flat(null), new Dated(null, LocalDate.EPOCH)))
                .contains("value.day is new", "another default at each read");
    }

    @Test
    void aDeserializerMayMoveButNotChange() {
        assertThat(change(new First.Price(0L), new Moved.Price(0L))).isEmpty();
        assertThat(change(new First.Price(0L), new Changed.Price(0L)))
                .contains("value.cents", "Reader with the code");
    }

    @Test
    void anAliasStays() {
        assertThat(change(new Flat(null), new Aliased(null))).isEmpty();
        assertThat(change(new Aliased(null), new Flat(null)))
                .contains("no longer reads the former name \"mother\"");
    }

    @Test
    void aShapeWithoutFactsAcceptsTheSameProgramAndGetsItsFacts() {
        Shape own = shapeOf(new Page("", null));
        ShapeComparison upgrade =
                compare(
                        ShapeFacts.without(own, ShapeFacts::isFact).since(2),
                        own,
                        /* isShared= */ true);
        assertThat(upgrade.differences()).isEmpty();
        assertThat(ShapeFacts.moreOf(Objects.requireNonNull(upgrade.merged().parts().get("value"))))
                .containsKey("eTag");
        assertThat(compare(upgrade.merged(), own, /* isShared= */ true).differences()).isEmpty();
    }

    @Test
    void aShapeThatIsTooLargeAcceptsOnlyItself() {
        Shape hashes = compare(null, shapeOf(new Flat(null)), /* isShared= */ false).hashed();
        assertThat(compare(hashes, shapeOf(new Flat(null)), /* isShared= */ false).differences())
                .isEmpty();
        assertThat(compare(hashes, shapeOf(new Tree(null)), /* isShared= */ false).differences())
                .singleElement()
                .asString()
                .contains("too large");
    }

    private @Nullable Shape storedTask;

    private String register(Class<?> task, String allowed) {
        TaskShapes tasks = new TaskShapes();
        tasks.add(Tasks.of().on(task, (_, _) -> null).allowChange(allowed), List.of());
        ShapeComparison comparison = tasks.compare("Charge", storedTask, /* isShared= */ false);
        if (comparison.differences().isEmpty()) {
            storedTask = tasks.remembered("Charge", comparison.merged(), storedTask);
        }
        return String.join("; ", comparison.differences());
    }

    @Test
    void aTaskGainsAFieldOnlyWithAVersionAndMayBeRolledBack() {
        assertThat(register(Before.Charge.class, "none")).isEmpty();
        assertThat(register(Unmarked.Charge.class, "none"))
                .contains("task Charge.quantity is new", "@Since(2)");
        assertThat(register(Marked.Charge.class, "none")).isEmpty();
        assertThat(register(Before.Charge.class, "none")).isEmpty();
    }

    @Test
    void aChangeOfATaskCanBeAllowed() {
        assertThat(register(Before.Charge.class, "none")).isEmpty();
        assertThat(register(Unmarked.Charge.class, "task Charge.quantity")).isEmpty();
        assertThat(register(Unmarked.Charge.class, "none")).isEmpty();
    }

    interface Retyped {
        record Charge(long price, String quantity) implements Write<Long> {}
    }

    @Test
    void theAllowanceOfATaskIsUsedUp() {
        String path = "task Charge.quantity";
        assertThat(register(Before.Charge.class, "none")).isEmpty();
        assertThat(register(Unmarked.Charge.class, path)).isEmpty();
        assertThat(register(Unmarked.Charge.class, path)).isEmpty();
        assertThat(register(Retyped.Charge.class, path)).contains(path + "#2");
        assertThat(register(Retyped.Charge.class, path + "#2")).isEmpty();
    }
}
