package dev.quorate.internal.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.quorate.internal.service.UnknownField;
import dev.quorate.service.Codec;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

/// No value changes, and no field is dropped, without an error.
class StrictJsonTest {
    private static <T> Codec<T> state(Class<T> type) {
        return new JsonFormats(List.of())
                .codec(JsonFormats.Use.STATE, JsonMapper.shared().constructType(type), "the state");
    }

    static class TwoGetters {
        public List<Long> ids = new ArrayList<>(List.of(1L, 2L));

        public List<Long> getPending() {
            return ids;
        }
    }

    record RecordWithAlias(List<Long> ids) {
        public List<Long> getPending() {
            return ids;
        }
    }

    static class Account {
        public long balance;
    }

    static class Savings extends Account {
        public int rate = 3;
    }

    record Bank(Map<String, List<Account>> accounts, Savings own) {}

    record Absolute(int a) {
        public int getA() {
            return Math.abs(a);
        }
    }

    private static <T> void assertRefused(Class<T> type, T value, String part) {
        for (Codec<T> codec :
                List.of(state(type), state(type).strict(), RequestCodec.of(type).strict())) {
            assertThatThrownBy(() -> codec.encode(value))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining(part);
        }
    }

    @Test
    void aValueThatWouldLoadDifferentlyIsRefused() {
        assertRefused(TwoGetters.class, new TwoGetters(), "TwoGetters.pending");
        Codec<RecordWithAlias> aliased = state(RecordWithAlias.class).strict();
        RecordWithAlias ids = new RecordWithAlias(List.of(1L));
        assertThat(aliased.decode(aliased.encode(ids))).isEqualTo(ids);
        assertRefused(Account.class, new Savings(), "Savings would load as");
        assertRefused(
                Bank.class,
                new Bank(Map.of("a", List.of(new Savings())), new Savings()),
                "Savings would load as");
        assertRefused(Absolute.class, new Absolute(-1), "Absolute.a");
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, visible = true)
    @JsonSubTypes(@JsonSubTypes.Type(Truck.class))
    static class Vehicle {
        public int wheels;
    }

    static class Truck extends Vehicle {
        public int load;
    }

    static class Depot {
        private final List<Vehicle> parked = new ArrayList<>();
        private int level;
        @JsonUnwrapped public Account account = new Account();

        public List<Vehicle> getVehicles() {
            return parked;
        }

        public int getLevel() {
            return level + 1;
        }

        public void setLevel(int shown) {
            level = shown - 1;
        }

        public boolean isUsed() {
            return !parked.isEmpty();
        }
    }

    @Test
    void unusualBeansThatLoadBackEqualAreAccepted() {
        Depot depot = new Depot();
        depot.getVehicles().add(new Truck());
        depot.account.balance = 7;
        Codec<Depot> codec = state(Depot.class);
        for (Bytes saved : List.of(codec.encode(depot), codec.strict().encode(depot))) {
            assertThat(codec.strict().decode(saved))
                    .usingRecursiveComparison()
                    .withStrictTypeChecking()
                    .isEqualTo(depot);
        }
    }

    record Old(long count) {}

    record Newer(String note, long count, long fee, List<String> tags) {
        public boolean isLarge() {
            return count > 0;
        }
    }

    @JsonIgnoreProperties("note")
    record WithoutNote(long count) {}

    @Test
    void aStrictCodecRefusesOnlyFieldsThatAreInUse() {
        Codec<Newer> newer = RequestCodec.of(Newer.class).strict();
        Codec<Old> old = RequestCodec.of(Old.class);
        Bytes noted = newer.encode(new Newer("x", 1, 0, List.of()));

        assertThat(old.strict().decode(newer.encode(new Newer(null, 1, 0, List.of()))))
                .isEqualTo(new Old(1));
        assertThat(old.decode(noted)).isEqualTo(new Old(1));
        assertThatThrownBy(() -> old.strict().decode(noted))
                .isInstanceOf(UnknownField.class)
                .hasMessageContaining("@JsonIgnoreProperties(\"note\")");
        assertThatThrownBy(() ->
                        old.strict().decode(newer.encode(new Newer(null, 1, 0, List.of("t")))))
                .isInstanceOf(UnknownField.class);
        assertThat(RequestCodec.of(WithoutNote.class).strict().decode(noted))
                .isEqualTo(new WithoutNote(1));
        assertThat(RequestCodec.of(Newer.class).encode(new Newer(null, 1, 0, List.of())).toUtf8())
                .contains("\"large\":true");
    }
}
