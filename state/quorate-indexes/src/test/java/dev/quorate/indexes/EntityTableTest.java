package dev.quorate.indexes;

import static dev.quorate.tables.relation.Expr.column;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.entities.Entities;
import dev.quorate.entities.EntityTester;
import dev.quorate.entity.Entity;
import dev.quorate.entity.EntityException;
import dev.quorate.entity.Sorted;
import dev.quorate.message.Read;
import dev.quorate.message.Write;
import dev.quorate.tables.Column;
import dev.quorate.tables.InvalidInput;
import dev.quorate.tables.Table;
import dev.quorate.tables.Tuple;
import dev.quorate.tables.relation.Expr;
import dev.quorate.tables.relation.JoinKind;
import dev.quorate.tables.relation.Relation;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class EntityTableTest {
    record Address(String city) {}

    @SuppressWarnings("ArrayRecordComponent") // it is never compared
    record Person(String name, int age, Optional<Address> address, float[] face, String home) {}

    record Become(Person person) implements Write<Void> {}

    record Name() implements Read<String> {}

    private static final Sorted<String, Long> DEBTS = Sorted.of("debts", String.class, Long.class);
    private static final Entity<Person> PERSON =
            Entity.of("person", person("", 2, "POINT (0 0)"))
                    .with(DEBTS)
                    .onWrite(
                            Become.class,
                            (person, become) -> {
                                person.set(become.person());
                                return null;
                            })
                    .onRead(Name.class, (person, _) -> person.get().name());

    private static Person person(String name, int dimensions, String home) {
        return new Person(name, 1, Optional.empty(), new float[dimensions], home);
    }

    @Test
    void aColumnMustNameAComponentOfItsType() {
        assertThat(
                        EntityTable.of(PERSON, Column.string("address.city"), Column.real("age"))
                                .table()
                                .columns())
                .extracting(Column::name)
                .containsExactly("_key", "address.city", "age");
        assertThatThrownBy(() -> EntityTable.of(PERSON, Column.string("address.town")))
                .isInstanceOf(InvalidInput.class)
                .hasMessageContainingAll("person.address.town", "city");
        assertThatThrownBy(() -> EntityTable.of(PERSON, Column.integer("name")))
                .isInstanceOf(InvalidInput.class)
                .hasMessageContainingAll("person.name", "String");
    }

    @Test
    void onlyDeclaredColumnsOfValuesHaveIndexes() {
        assertThatThrownBy(() -> EntityTable.of(PERSON, Column.string("name")).indexed("age"))
                .isInstanceOf(InvalidInput.class);
        assertThatThrownBy(() ->
                        EntityTable.of(PERSON, DEBTS, Column.integer("value")).indexed("value"))
                .hasMessageContaining("collections have no indexes");
    }

    @Test
    void aTableNeedsItsTypeAndItsCollection() {
        assertThatThrownBy(
                        () -> EntityTable.of(PERSON, Sorted.of("loans", String.class, Long.class)))
                .hasMessageContaining("no such collection");
        assertThatThrownBy(() -> Entities.of(Entity.of("other", 0L)).with(EntityTable.of(PERSON)))
                .hasMessageContaining("pass it to Entities.of");
        assertThatThrownBy(() ->
                        Entities.of(PERSON).with(EntityTable.of(PERSON), EntityTable.of(PERSON)))
                .hasMessageContaining("two tables person");
    }

    /// Rule X8.
    @Test
    void aWriteThatDoesNotFitAColumnChangesNothing() {
        EntityTable<Person> table =
                EntityTable.of(
                        PERSON,
                        Column.string("name"),
                        Column.vector("face", 2, Column.Search.EUCLIDEAN),
                        Column.shape("home"));
        EntityTester<Person> people = EntityTester.of(PERSON, Entities.of(PERSON).with(table));
        people.ask("ada", new Become(person("Ada", 2, "POINT (1 2)")));

        Map.of(
                        "face",
                        person("Eve", 3, "POINT (1 2)"),
                        "home",
                        person("Eve", 2, "Oslo"),
                        "name",
                        person("e".repeat(40_000), 2, "POINT (1 2)"))
                .forEach((column, unfit) ->
                        assertThatThrownBy(() -> people.ask("ada", new Become(unfit)))
                                .isInstanceOf(EntityException.class)
                                .hasMessageContainingAll("table person", column));

        for (int depth : List.of(40, 900, 20_000)) {
            String nested =
                    "GEOMETRYCOLLECTION (".repeat(depth) + "POINT (1 2)" + ")".repeat(depth);
            assertThatThrownBy(() -> people.ask("ada", new Become(person("Eve", 2, nested))))
                    .hasMessageContaining("levels of parentheses");
        }

        assertThat(people.ask("ada", new Name())).isEqualTo("Ada");
    }

    enum Stage {
        PAID,
        SHIPPED
    }

    record Order(
            Stage stage,
            Instant placed,
            LocalDate due,
            LocalDateTime slot,
            UUID id,
            Set<Stage> seen,
            List<Double> weights) {}

    private static final Entity<Order> ORDER =
            Entity.of(
                    "order",
                    new Order(
                            Stage.PAID,
                            Instant.EPOCH,
                            LocalDate.EPOCH,
                            LocalDate.EPOCH.atStartOfDay(),
                            new UUID(0, 0),
                            Set.of(),
                            List.of()));

    @Test
    void aConstantMustBeOneOfItsComponent() {
        Table table =
                EntityTable.of(
                                ORDER,
                                Column.string("stage"),
                                Column.integer("placed"),
                                Column.integer("due"),
                                Column.integer("slot"),
                                Column.string("id"),
                                Column.strings("seen"))
                        .table();
        Relation orders = Relation.of(table);
        Expr all =
                column("stage")
                        .eq(Stage.PAID)
                        .and(
                                column("placed")
                                        .eq(Instant.ofEpochMilli(5).atZone(ZoneOffset.ofHours(1))))
                        .and(column("placed").floorTo(5).lt(Instant.ofEpochMilli(5).plusNanos(1)))
                        .and(column("due").in(List.of(LocalDate.ofEpochDay(2))))
                        .and(column("slot").eq(LocalDate.EPOCH.atTime(0, 0, 1)))
                        .and(column("id").eq(new UUID(0, 1)))
                        .and(column("seen").contains(Stage.SHIPPED));
        assertThat(
                        all.test(orders.where(all).columns())
                                .test(
                                        Tuple.of(
                                                "k",
                                                "PAID",
                                                5L,
                                                2L,
                                                1_000L,
                                                new UUID(0, 1).toString(),
                                                List.of("SHIPPED"))))
                .isTrue();
        Map.of(
                        column("stage").ne("PAYED"),
                        "only [PAID, SHIPPED]",
                        column("seen").contains("paid"),
                        "only [PAID, SHIPPED]",
                        column("stage").eq(DayOfWeek.MONDAY),
                        "no DayOfWeek",
                        column("stage").gt(Stage.PAID),
                        "use in()",
                        column("due").lt(Instant.EPOCH),
                        "[LocalDate]",
                        column("slot").lt(Instant.EPOCH),
                        "[LocalDateTime]",
                        column("placed").lt(LocalDate.EPOCH),
                        "[Instant]",
                        column("placed").plus(1).gt(Instant.EPOCH),
                        "compare the column itself",
                        column("seen").eq("PAID"),
                        "contains()",
                        column("placed").gt(column("due")),
                        "[Instant, LocalDate]")
                .forEach((condition, remedy) ->
                        assertThatThrownBy(() -> orders.orderBy().where(condition))
                                .isInstanceOf(InvalidInput.class)
                                .hasMessageContaining(remedy));
        for (Expr mixed :
                List.of(
                        column("placed").minus(column("due")).gt(0),
                        column("placed").gt(column("due").plus(1)))) {
            assertThatThrownBy(() -> orders.where(mixed))
                    .hasMessageContaining("[Instant, LocalDate]");
        }
        assertThat(orders.where(column("due").times(86_400_000).lt(column("placed"))).columns())
                .isEqualTo(orders.columns());
        assertThatThrownBy(() -> orders.join(JoinKind.INNER, orders.as("o"), "placed", "o.due"))
                .hasMessageContaining("[Instant, LocalDate]");
        assertThatThrownBy(() ->
                        orders.as("o")
                                .groupBy(List.of("o.stage"))
                                .where(column("o.stage").eq("PAYED")))
                .hasMessageContaining("no constant PAYED");
        assertThatThrownBy(() ->
                        Relation.of(Table.of("t", Column.integer("at")))
                                .where(column("at").gt(LocalDate.EPOCH)))
                .hasMessageContaining("unknown unit");
    }

    @Test
    void listsComputedColumnsAndCombinedIndexesAreCheckedAtOnce() {
        assertThatThrownBy(() -> EntityTable.of(ORDER, Column.string("seen")))
                .hasMessageContaining("Column.strings");
        assertThatThrownBy(() -> EntityTable.of(ORDER, Column.strings("weights")))
                .hasMessageContaining("List of Double");
        assertThatThrownBy(
                        () -> EntityTable.of(ORDER).computed(Column.string("stage"), Order::stage))
                .hasMessageContaining("a name that no component has");
        assertThatThrownBy(() ->
                        EntityTable.of(ORDER, Column.text("id"), Column.string("stage"))
                                .indexedTogether("stage", "id"))
                .hasMessageContaining("use indexed()");
        Relation computed =
                Relation.of(
                        EntityTable.of(ORDER)
                                .computed(Column.integer("any"), Order::placed)
                                .computed(Column.integer("at"), Instant.class, Order::placed)
                                .table());
        assertThatThrownBy(() -> computed.where(column("any").gt(Instant.EPOCH)))
                .hasMessageContaining("declare the class");
        assertThatThrownBy(() -> computed.where(column("any").gt(column("at"))))
                .hasMessageContaining("declare its class");
        assertThatThrownBy(() -> computed.where(column("at").gt(LocalDate.EPOCH)))
                .hasMessageContaining("[Instant]");
        assertThatThrownBy(
                        () -> computed.limit(1).where(column("at").gt(Instant.EPOCH.plusNanos(1))))
                .hasMessageContaining("truncatedTo");
        assertThatThrownBy(() -> computed.limit(1).where(column("at").gt(Instant.EPOCH)))
                .hasMessageContaining("ge or lt");
        assertThat(computed.limit(1).where(column("at").ge(Instant.EPOCH)).columns())
                .isEqualTo(computed.columns());
        assertThatThrownBy(() -> Table.of("written", Column.foldedText("name")))
                .hasMessageContaining("only an EntityTable");
    }

    /// Rule X8.
    @Test
    void aWriteForWhichAFunctionThrowsIsRefused() {
        EntityTable<Person> table =
                EntityTable.of(PERSON)
                        .computed(Column.string("initial"), one -> one.name().substring(0, 1));
        EntityTester<Person> people = EntityTester.of(PERSON, Entities.of(PERSON).with(table));
        assertThatThrownBy(() -> people.ask("ada", new Become(person("", 2, ""))))
                .hasMessageContaining("its function has thrown");
        people.ask("ada", new Become(person("Ada", 2, "")));
        assertThatThrownBy(() -> people.ask("ada", new Become(person("", 2, ""))))
                .hasMessageContaining("its function has thrown");
    }
}
