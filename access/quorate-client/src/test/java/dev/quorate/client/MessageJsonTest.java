package dev.quorate.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import dev.quorate.message.Read;
import dev.quorate.message.Write;
import io.micrometer.observation.ObservationRegistry;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.Month;
import java.time.OffsetDateTime;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.annotation.JsonNaming;

class MessageJsonTest {
    private final MessageCodec codec = MessageCodec.json();

    sealed interface Reason {}

    record Missing(long amount, Optional<Instant> since) implements Reason {}

    record Closed() implements Reason {}

    interface Step<T> extends Write<T> {}

    record Check(Reason last) implements Step<List<Reason>> {}

    record Open<T>() implements Read<T> {}

    @Test
    void theReplyTypeIsFoundThroughGenericInterfaces() {
        assertThat(codec.decode("[{\"type\":\"Closed\"}]", NamedJson.replyTypeOf(Check.class)))
                .isEqualTo(List.of(new Closed()));
        assertThatThrownBy(() -> NamedJson.replyTypeOf(Open.class))
                .hasMessageContaining("does not name its reply");
    }

    @Test
    void sealedInterfacesAndTimesAreWrittenAsNodesWriteThem() {
        assertThat(codec.encode(new Check(new Missing(5, Optional.of(Instant.EPOCH)))))
                .isEqualTo(
                        "{\"last\":{\"type\":\"Missing\",\"amount\":5,\"since\":\"1970-01-01T00:00:00Z\"}}");
    }

    @Test
    void aNamedValueIsDecodedOnlyAsAClassThatTheCallerPermits() {
        NamedJson reason = new NamedJson("Missing", "{\"amount\":5,\"newer\":1}", codec);
        assertThat(reason.as(Reason.class)).contains(new Missing(5, Optional.empty()));
        assertThat(reason.as(Closed.class)).isEmpty();
        assertThat(reason.as(Object.class)).isEmpty();
    }

    @Test
    void badOptionsAreNamedBeforeAnyConnection() {
        assertThatThrownBy(() -> QuorateClient.builder("q1")).hasMessageContaining("host:port");
        assertThatThrownBy(() -> QuorateClient.builder("q1:1").session(Duration.ofSeconds(1)))
                .hasMessageContaining("5 to 300");
        assertThatThrownBy(
                        () -> QuorateClient.builder("q1:1").deadline(Duration.ofHours(1)).build())
                .hasMessageContaining("4 minutes");
    }

    @Test
    void halfASurrogatePairSurvivesUtf8() {
        String text = "\udc00😀\\\ud800";
        ClientCalls calls =
                new ClientCalls(null, () -> codec, Duration.ofSeconds(1), ObservationRegistry.NOOP);
        String sent = new String(calls.encode(text)[1].getBytes(UTF_8), UTF_8);

        assertThat(codec.decode(sent, String.class)).isEqualTo(text);
        assertThat(codec.decode("{" + sent + ":1}", Map.class)).isEqualTo(Map.of(text, 1));
    }

    enum Colour {
        RED {
            @Override
            public String toString() {
                return "red";
            }
        }
    }

    record Everything(
            long zebra,
            Colour colour,
            BigDecimal price,
            Duration time,
            LocalDate day,
            OffsetDateTime at,
            Map<Integer, Reason> reasons) {}

    @Test
    void writesTheJsonOfJackson2AndReadsIt() {
        Everything value =
                new Everything(
                        1,
                        Colour.RED,
                        new BigDecimal("1.50"),
                        Duration.ofMillis(1_500),
                        LocalDate.EPOCH,
                        OffsetDateTime.parse("2026-01-01T00:00:00+02:00"),
                        Map.of(7, new Closed()));
        String json =
"""
{"zebra":1,"colour":["MessageJsonTest$Colour","RED"],\
"price":1.50,"time":"PT1.5S","day":"1970-01-01",\
"at":"2026-01-01T00:00:00+02:00","reasons":{"7":{"type":"Closed"}}}\
""";

        assertThat(codec.encode(value)).isEqualTo(json);
        assertThat(codec.decode(json, Everything.class))
                .usingRecursiveComparison()
                .isEqualTo(value);
        assertThat(codec.decode("{}", Missing.class)).isEqualTo(new Missing(0, Optional.empty()));
    }

    record Sku(String code) {}

    record Put(Map<Sku, Long> items, Month month, EnumSet<Colour> colours) {}

    @JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
    @JsonIgnoreProperties(ignoreUnknown = true)
    record Account(long creditLimit) {}

    record Untyped(Object value) {}

    interface Unknown {}

    @Test
    void keysAndNamesAreThoseOfTheNodes() {
        Put put = new Put(Map.of(new Sku("A"), 1L), Month.MAY, EnumSet.of(Colour.RED));
        assertThat(codec.encode(put)).contains("{\"{\\\"code\\\":\\\"A\\\"}\":1}", "\"MAY\"");
        assertThat(codec.decode("{\"credit_limit\":500}", Account.class))
                .isEqualTo(new Account(500));
    }

    @Test
    void aRenamedFieldOfAReplyIsNotFilledWithADefault() {
        assertThatThrownBy(() -> codec.decode("{\"limit\":500}", Account.class))
                .hasMessageContainingAll("credit_limit", "limit");
    }

    @Test
    void whatWouldChangeOrCouldNotBeReadIsRefusedBeforeItIsSent() {
        assertThatThrownBy(() -> codec.encode(new Untyped(5L)))
                .hasMessageContaining("Untyped.value");
        assertThatThrownBy(() -> codec.requireDecodable(Unknown.class))
                .hasMessageContaining("cannot create");
    }
}
