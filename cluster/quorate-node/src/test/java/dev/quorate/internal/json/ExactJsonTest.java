package dev.quorate.internal.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import dev.quorate.internal.entity.EntityFormats;
import dev.quorate.internal.entity.StoredType;
import dev.quorate.internal.node.call.ServiceRequests;
import dev.quorate.internal.service.DataVersion;
import dev.quorate.message.Read;
import dev.quorate.node.Json;
import dev.quorate.service.Codec;
import dev.quorate.types.Bytes;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// A value returns as it was written, or is refused with its field (ADR 97).
class ExactJsonTest {
    private static final int FIELD_OF_VERSION_6 = 0x5000_0001;

    record Sku(String code) {
        @Override
        public String toString() {
            return "SKU " + code;
        }
    }

    record Code(String code) {
        @Override
        public String toString() {
            return code;
        }
    }

    record Cart(Map<Sku, Long> items, Map<Code, Long> codes) {}

    static final class Page {
        private final String eTag;
        private final List<Long> xPos;

        @JsonCreator
        Page(@JsonProperty("eTag") String eTag, @JsonProperty("xPos") List<Long> xPos) {
            this.eTag = eTag;
            this.xPos = xPos;
        }

        public String getETag() {
            return eTag;
        }

        public List<Long> getXPos() {
            return xPos;
        }
    }

    static final class Counter {
        public String name = "";
        private long count;
        private transient long cache;

        Counter next() {
            count++;
            cache = count;
            return this;
        }

        long cached() {
            return cache;
        }
    }

    record Untyped(Map<String, Object> all) {}

    record Nested(Set<Timed> all) {}

    record Timed(@JsonFormat(pattern = "yyyy-MM-dd HH:mm:ss", timezone = "UTC") Instant at) {}

    record Secret(@JsonProperty(access = JsonProperty.Access.WRITE_ONLY) String password, int id) {}

    record Helped(boolean paid, int id) {
        @JsonIgnore
        public boolean isPaid() {
            return paid;
        }
    }

    record Ranked(SortedSet<String> names) {}

    record Account(long creditLimit) {}

    record GetAccount() implements Read<Account> {}

    private static StoredType stored(Class<?> type) {
        return EntityFormats.STANDARD.strict(type, "the value");
    }

    private static String json(Object value) {
        return stored(value.getClass()).encodeVerified(value).toUtf8();
    }

    @Test
    void aKeyIsItsTextOnlyIfThatReadsBack() {
        Cart cart = new Cart(Map.of(new Sku("A"), 1L), Map.of(new Code("B"), 2L));
        assertThat(json(cart))
                .isEqualTo("{\"items\":{\"{\\\"code\\\":\\\"A\\\"}\":1},\"codes\":{\"B\":2}}");
        assertThat(
                        stored(Cart.class)
                                .<Cart>decode(
                                        Bytes.utf8(
                                                "{\"items\":{\"SKU A\":1},\"codes\":{\"{B\":2}}")))
                .isEqualTo(new Cart(Map.of(new Sku("SKU A"), 1L), Map.of(new Code("{B"), 2L)));
    }

    @Test
    void aFieldThatItsConstructorTakesIsStored() {
        assertThat(json(new Page("v7", List.of(12L)))).isEqualTo("{\"eTag\":\"v7\",\"xPos\":[12]}");
    }

    @Test
    void replicasKeepTheFormerMappingUntilClusterVersion7() {
        Cart cart = new Cart(Map.of(new Sku("A"), 1L), Map.of());
        Codec<Cart> commands = Json.codec(Cart.class);
        assertThat(DataVersion.codec(commands, FIELD_OF_VERSION_6).encode(cart).toUtf8())
                .contains("SKU A");
        assertThat(DataVersion.codec(commands, DataVersion.of(1)).encode(cart).toUtf8())
                .doesNotContain("SKU A");
        assertThat(stored(Cart.class).inLog().encodeVerified(cart).toUtf8()).contains("SKU A");
    }

    @Test
    void aValueThatWouldChangeIsRefusedWithItsField() {
        assertThat(json(new Counter())).isEqualTo("{\"name\":\"\"}");
        assertThatThrownBy(() -> json(new Counter().next()))
                .hasMessageContainingAll("Counter.count is not written", "transient");
        assertThatThrownBy(() -> json(new Untyped(Map.of("n", 5L))))
                .hasMessageContainingAll("Untyped.all[]", "Long", "Integer");
        assertThat(json(new Nested(Set.of(new Timed(Instant.EPOCH))))).contains("1970");
        assertThatThrownBy(() -> json(new Nested(Set.of(new Timed(Instant.ofEpochMilli(1))))))
                .hasMessageContaining("Nested.all[].at");
        assertThatThrownBy(() -> json(new Ranked(new TreeSet<>(List.of("a", "b")).reversed())))
                .hasMessageContaining("comparator");
    }

    record Headers(Map<String, Long> all, Set<String> names) {}

    @Test
    void aComparatorOfTheApplicationIsRefusedInAnyMapOrSet() {
        Map<String, Long> all = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        Set<String> names = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        assertThatThrownBy(() -> json(new Headers(all, Set.of())))
                .hasMessageContaining("Headers.all would return without its comparator");
        assertThatThrownBy(() -> json(new Headers(Map.of(), names)))
                .hasMessageContaining("Headers.names would return without its comparator");
        assertThat(stored(Headers.class).encodeReply(new Headers(all, names)).toUtf8())
                .contains("names");
        assertThat(json(new Headers(new TreeMap<>(), new TreeSet<String>().reversed())))
                .contains("names");
    }

    @Test
    void aCommandOfAServiceThatWouldChangeIsRefused() {
        assertThatThrownBy(() ->
                        ServiceRequests.verified(Json.codec(Counter.class), new Counter().next()))
                .hasMessageContaining("Counter.count");
        assertThat(
                        ServiceRequests.verified(
                                        Json.codec(Untyped.class), new Untyped(Map.of("n", 5L)))
                                .toUtf8())
                .contains("5");
    }

    @Test
    void aTypeThatAlwaysLosesAFieldIsRefusedAtOnce() {
        assertThatThrownBy(() -> stored(Secret.class))
                .hasMessageContainingAll("Secret.password", "WRITE_ONLY");
        assertThat(json(new Helped(true, 1))).contains("true");
    }

    @Test
    void aReplyMayGainAFieldButNotRenameOne() {
        StoredType replies = EntityFormats.STANDARD.reply(GetAccount.class, "the reply", 100);
        assertThat(replies.<Account>decode(Bytes.utf8("{\"creditLimit\":5,\"newer\":1}")))
                .isEqualTo(new Account(5));
        assertThatThrownBy(() -> replies.decode(Bytes.utf8("{\"limit\":5}")))
                .hasMessageContainingAll("creditLimit", "limit");
    }

    @Test
    void elementsWithoutEqualsArePairedByTheirFields() {
        Set<Page> pages = new HashSet<>();
        IntStream.range(0, 20_000).forEach(i -> pages.add(new Page("v" + i, List.of())));
        assertThat(json(new Pages(pages))).contains("v19999");
    }

    record Pages(Set<Page> all) {}
}
