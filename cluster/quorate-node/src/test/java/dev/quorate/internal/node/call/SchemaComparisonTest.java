package dev.quorate.internal.node.call;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.quorate.entity.Entity;
import dev.quorate.entity.Sorted;
import dev.quorate.internal.json.Schema;
import dev.quorate.message.Write;
import dev.quorate.service.Since;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/// The changes of a program that a node accepts, and the remedies that it names for the others.
class SchemaComparisonTest {
    record Account(int balance, String owner) {}

    record Renamed(int credit, String owner) {}

    record KeptName(@JsonProperty("balance") int credit, String owner) {}

    record Aliased(@JsonAlias("balance") int credit, String owner) {}

    record Unread(
            @JsonProperty(access = JsonProperty.Access.READ_ONLY) int balance, String owner) {}

    record Wider(long balance, String owner) {}

    record Retyped(String balance, String owner) {}

    record Unmarked(int balance, String owner, long stars) {}

    @SuppressWarnings("deprecation") // javac notes that it has no effect on the parameter
    record Outdated(int balance, @Deprecated String owner) {}

    @JsonIgnoreProperties("owner")
    record Removed(int balance) {}

    record Pay(long amount) implements Write<Long> {}

    record Deposit(long amount) implements Write<Long> {}

    record DayFirst(long day, long id) {}

    record IdFirst(long id, long day) {}

    private static final Entity<Account> FIRST = account(new Account(0, null));

    private Schema stored;
    private boolean isRollback;
    private Set<String> dropped = Set.of();

    private static <S> Entity<S> account(S initial) {
        return Entity.of("account", initial);
    }

    /// Starts a program in a cluster of several nodes; returns why it is refused.
    private String start(Entity<?> program) {
        var comparison =
                new SchemaComparison(
                        stored,
                        SchemaComparison.shapeOf(program.type()),
                        new SchemaComparison.Situation(
                                program.type().changes(),
                                1,
                                dropped,
                                /* isShared= */ true,
                                isRollback));
        if (comparison.differences().isEmpty()) {
            stored =
                    Schema.read(
                            new BytesReader(
                                    comparison.merged().writeTo(new BytesWriter()).finish()));
        }
        return String.join("; ", comparison.differences());
    }

    @Test
    void aFieldKeepsItsStoredName() {
        assertThat(start(FIRST)).isEmpty();
        assertThat(start(account(new Renamed(0, null))))
                .contains("value.balance is missing", "@JsonProperty(\"balance\")");
        assertThat(start(account(new Aliased(0, null)))).contains("value.balance is renamed");
        assertThat(start(account(new Unread(0, null)))).contains("value.balance is missing");
        assertThat(start(account(new KeptName(0, null)))).isEmpty();
    }

    record Marked(int balance, String owner, @Since(2) long stars) {}

    @Test
    void aMarkedPartMayBeWithdrawnBeforeItsUse() {
        assertThat(start(account(new Marked(0, null, 0)))).isEmpty();
        assertThat(start(FIRST)).isEmpty();
    }

    record Accounts(Set<Account> all) {}

    record UnmarkedAccounts(Set<Unmarked> all) {}

    record MarkedAccounts(Set<Marked> all) {}

    @Test
    void aNewFieldInTheElementsOfASetWaitsForAllNodes() {
        assertThat(start(account(new Accounts(Set.of())))).isEmpty();
        assertThat(start(account(new UnmarkedAccounts(Set.of()))))
                .contains("value.all[].stars is new");
        assertThat(start(account(new MarkedAccounts(Set.of())))).isEmpty();
    }

    @Test
    void aShapeOfVersion040HasItsFurtherFieldsAndNoFacts() {
        Schema field = Schema.of("long").as(Schema.Role.FIELD);
        Schema old =
                Schema.of(
                        "an object",
                        Map.of(
                                "\0format", Schema.of("").as(Schema.Role.FACT),
                                "\0more",
                                        Schema.of(
                                                "further parts",
                                                Map.of("eTag", field, "[1]", Schema.of("long")))));

        assertThat(Schema.read(new BytesReader(old.writeTo(new BytesWriter()).finish())).parts())
                .isEqualTo(Map.of("eTag", field));
    }

    record Flat(@JsonUnwrapped Account account) {}

    record UnmarkedFlat(@JsonUnwrapped Unmarked account) {}

    @Test
    void aNewFieldOfAnUnwrappedObjectWaitsForAllNodes() {
        assertThat(start(account(new Flat(new Account(0, null))))).isEmpty();
        assertThat(start(account(new UnmarkedFlat(new Unmarked(0, null, 0)))))
                .contains("value.account.stars is new");
    }

    record Listed(List<Long> balance, String owner) {}

    @Test
    void aScalarMayChangeItsClassButNotItsStructure() {
        assertThat(start(FIRST)).isEmpty();
        assertThat(start(account(new Wider(0, null)))).isEmpty();
        assertThat(start(account(new Retyped(null, null)).allowChange("initial.balance")))
                .isEmpty();
        assertThat(start(account(new Listed(null, null))))
                .contains("value.balance was String, and is a list");
    }

    @Test
    void anAllowanceCoversOnlyItsPath() {
        assertThat(start(FIRST)).isEmpty();
        assertThat(start(account(new Renamed(0, null)).allowChange("value")))
                .contains("value.balance is missing");
        assertThat(start(account(new Renamed(0, null)).allowChange("value.balance#2"))).isEmpty();
    }

    enum Stage {
        NEW,
        PAID
    }

    enum LaterStage {
        NEW,
        CANCELLED,
        PAID
    }

    record Numbered(@JsonFormat(shape = JsonFormat.Shape.NUMBER) Stage stage) {}

    record Named(Stage stage) {}

    record Extended(LaterStage stage) {}

    @Test
    void constantsAndFormatsStay() {
        assertThat(start(account(new Named(null)))).isEmpty();
        assertThat(start(account(new Numbered(null))))
                .contains("value.stage was an enum, and is an enum written as NUMBER");
        assertThat(start(account(new Extended(null))))
                .contains("value.stage.CANCELLED is new", "@Since(2)");
        assertThat(start(account(new Extended(null)).allowChange("value.stage.CANCELLED")))
                .isEmpty();
        assertThat(start(account(new Named(null)))).contains("value.stage.CANCELLED is missing");
    }

    @Test
    void aProgramWithARandomInitialValueRestarts() {
        for (int i = 0; i < 3; i++) {
            Account initial = new Account(0, new UUID(i, i).toString());
            assertThat(start(account(initial).allowChange("initial.owner"))).isEmpty();
        }
    }

    @Test
    void aNewFieldStaysKnownThroughARollback() {
        assertThat(start(FIRST)).isEmpty();
        assertThat(start(account(new Unmarked(0, null, 0)))).isEmpty();
        isRollback = true;
        assertThat(start(FIRST)).isEmpty();
        isRollback = false;
        assertThat(start(account(new Wider(0, null)))).contains("value.stars is missing");
    }

    @Test
    void aRetiredFieldReturnsUntilItIsDropped() {
        assertThat(start(FIRST)).isEmpty();
        assertThat(start(account(new Removed(0)))).isEmpty();
        isRollback = true;
        assertThat(start(FIRST)).isEmpty();
        dropped = Set.of("value.owner");
        assertThat(start(FIRST)).contains("value.owner was retired");
        assertThat(start(account(new Outdated(0, null)))).isEmpty();
    }

    @Test
    void theInitialValueStays() {
        assertThat(start(FIRST)).isEmpty();
        assertThat(start(account(new Account(100, null)))).contains("initial.balance");
    }

    @Test
    void aMessageIsRenamedWithAnAliasOrRetired() {
        assertThat(start(FIRST.onWrite(Pay.class, (_, _) -> 0L))).isEmpty();
        Entity<Account> renamed = FIRST.onWrite(Deposit.class, (_, _) -> 0L);
        assertThat(start(renamed)).contains("message Pay is missing", "alias(", "retire(\"Pay\")");
        assertThat(start(renamed.alias(Deposit.class, "Pay"))).isEmpty();
        assertThat(start(FIRST.retire("Pay"))).isEmpty();
    }

    @Test
    void aCollectionKeepsItsNameAndTheOrderOfItsKeys() {
        assertThat(start(FIRST.with(Sorted.of("log", DayFirst.class, Long.class)))).isEmpty();
        assertThat(start(FIRST.with(Sorted.of("log", IdFirst.class, Long.class))))
                .contains("collection log.key.day");
        assertThat(start(FIRST)).contains("collection log is missing");
        assertThat(start(FIRST.retire("log"))).isEmpty();
    }

    @Test
    void aRollbackMayLackLaterMessagesAndWiderIntegers() {
        assertThat(start(account(new Wider(0, null)).onWrite(Pay.class, (_, _) -> 0L))).isEmpty();
        isRollback = true;
        assertThat(start(FIRST)).isEmpty();
    }
}
