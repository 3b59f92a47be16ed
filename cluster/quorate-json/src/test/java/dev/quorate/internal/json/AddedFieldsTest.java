package dev.quorate.internal.json;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonProperty;
import dev.quorate.service.Codec;
import dev.quorate.service.Since;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

/// When an added field counts as used, and what older programs and digests see of it.
@SuppressWarnings({"NullAway", "NullOptional"}) // older data lacks the added fields
class AddedFieldsTest {
    record Old(long count) {}

    record Order(
            long count,
            @Since(2) List<String> coupons,
            @Since(2) String currency,
            @Since(3) long reserved,
            @Since(2) Optional<String> note) {
        Order {
            coupons = coupons == null ? List.of() : coupons;
            currency = currency == null ? "EUR" : currency;
            reserved = reserved == 0 ? count : reserved;
        }
    }

    static final class Job {
        @JsonProperty long count;

        @JsonProperty
        @Since(2)
        int retries = 3;
    }

    record Unmarked(long count, String note, Map<String, Long> parts, boolean flag) {}

    record Renamed(@JsonAlias("count") long amount) {}

    private static <T> Codec<T> of(JsonFormats.Use use, Class<T> type) {
        return new JsonFormats(List.of())
                .codec(use, JsonMapper.shared().constructType(type), "a test");
    }

    @Test
    void aDefaultOfTheConstructorIsNoUse() {
        Codec<Order> codec = RequestCodec.of(Order.class).strict();
        Order plain = new Order(4, null, "EUR", 4, Optional.empty());

        assertThat(codec.versionOf(plain)).isEqualTo(1);
        assertThat(codec.versionOf(new Order(4, null, null, 0, null))).isEqualTo(1);
        assertThat(RequestCodec.of(Old.class).strict().decode(codec.encode(plain)))
                .isEqualTo(new Old(4));
        assertThat(codec.decode(codec.encode(plain))).isEqualTo(plain);
        assertThat(codec.versionOf(new Order(4, List.of("x"), null, 0, null))).isEqualTo(2);
        assertThat(codec.versionOf(new Order(4, null, "", 0, null))).isEqualTo(2);
        assertThat(codec.versionOf(new Order(4, null, null, 5, null))).isEqualTo(3);
    }

    @Test
    void zeroIsAUseWhereTheDefaultIsAnotherValue() {
        Codec<Job> codec = RequestCodec.of(Job.class).strict();
        Job job = new Job();
        assertThat(codec.versionOf(job)).isEqualTo(1);
        assertThat(codec.encode(job).toUtf8()).isEqualTo("{\"count\":0}");

        job.retries = 0;
        assertThat(codec.versionOf(job)).isEqualTo(2);
        assertThat(codec.decode(codec.encode(job)).retries).isZero();
    }

    @Test
    void onlyFieldsInUseChangeTheDigestOfAState() {
        long old = of(JsonFormats.Use.STATE, Old.class).digestOfContent(new Old(4));
        Codec<Unmarked> codec = of(JsonFormats.Use.STATE, Unmarked.class);

        assertThat(
                        of(JsonFormats.Use.STATE, Order.class)
                                .digestOfContent(new Order(4, null, null, 0, null)))
                .isEqualTo(old);
        assertThat(codec.digestOfContent(new Unmarked(4, null, Map.of(), false))).isEqualTo(old);
        assertThat(codec.digestOfContent(new Unmarked(5, null, Map.of(), false))).isNotEqualTo(old);
        assertThat(codec.digestOfContent(new Unmarked(4, null, Map.of("a", 0L), false)))
                .isNotEqualTo(old);
    }

    @Test
    void anAddedFieldChangesTheFormatOfRepliesAndARenamedOneThatOfStates() {
        assertThat(of(JsonFormats.Use.REPLY, Old.class).format(1))
                .isNotEqualTo(of(JsonFormats.Use.REPLY, Unmarked.class).format(1));
        assertThat(of(JsonFormats.Use.STATE, Old.class).format(1))
                .isEqualTo(of(JsonFormats.Use.STATE, Order.class).format(3))
                .isNotEqualTo(of(JsonFormats.Use.STATE, Renamed.class).format(1));
    }
}
