package dev.quorate.internal.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonFormat;
import dev.quorate.entity.Entity;
import dev.quorate.entity.EntityException;
import dev.quorate.internal.entity.wire.EntityRequest;
import dev.quorate.internal.service.ExactCodec;
import dev.quorate.message.Write;
import dev.quorate.service.Codec;
import dev.quorate.types.Bytes;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Requests are refused unless they fit their types and are cheap; stored data is read as before.
class InputLimitsTest {
    sealed interface Input {}

    record Point(int x, int y) {}

    record Price(BigDecimal amount) implements Input {}

    record Quoted(@JsonFormat(shape = JsonFormat.Shape.STRING) BigDecimal amount)
            implements Input {}

    record Keyed(Map<BigDecimal, String> plain, Map<Price, String> composite) implements Input {}

    @SuppressWarnings("ArrayRecordComponent") // compared only without arrays
    record Mixed(
            byte tiny,
            long count,
            Long boxed,
            float ratio,
            double real,
            boolean flag,
            char letter,
            BigInteger big,
            OptionalLong maybe,
            Object any,
            JsonNode tree,
            Duration span,
            Instant time,
            LocalDate day,
            UUID id,
            TimeUnit unit,
            byte[] bytes,
            float[] vector,
            List<Byte> list,
            Map<Byte, String> byByte,
            Set<Point> points,
            Map<List<Integer>, Set<Point>> byPair,
            Input inner)
            implements Input {}

    private static final List<Codec<Input>> CODECS =
            Stream.of(JsonFormats.Use.ROW, JsonFormats.Use.REQUEST)
                    .map(use ->
                            new JsonFormats(List.of())
                                    .<Input>codec(
                                            use,
                                            JsonMapper.shared().constructType(Input.class),
                                            "input"))
                    .toList();

    private static Input decode(Codec<Input> codec, String fields) {
        return Objects.requireNonNull(ClientJson.of(codec))
                .decode("Mixed", json("{" + fields + "}"));
    }

    private static Bytes json(String text) {
        return Bytes.utf8(text.replace('\'', '"').replace("MANY", "7".repeat(1_001)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'tiny':200",
                "'tiny':'200'",
                "'count':''",
                "'count':'null'",
                "'count':null",
                "'count':1.5",
                "'count':9223372036854775808",
                "'boxed':' '",
                "'ratio':1e39",
                "'real':1e309",
                "'real':'1e309'",
                "'real':1e-400",
                "'flag':2",
                "'flag':null",
                "'letter':7",
                "'maybe':1.5",
                "'maybe':''",
                "'any':[{'a':1e309}]",
                "'span':1e30",
                "'span':1e-10",
                "'span':''",
                "'time':1e64",
                "'tree':{'a':[1e309]}",
                "'tree':1e309",
                "'day':'2026-01-05T23:00:00Z'",
                "'day':[2026,1.5,5]",
                "'id':''",
                "'bytes':[1,200]",
                "'vector':[1e39]",
                "'vector':[null]",
                "'list':[200]",
                "'byByte':{'200':''}",
                "'unit':1",
                "'unit':'1'"
            })
    void aValueThatWouldChangeIsRefused(String field) {
        for (Codec<Input> codec : CODECS) {
            assertThatThrownBy(() -> decode(codec, field))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageMatching(".*(does not fit|TimeUnit).*");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'big':MANY",
                "'big':'MANY'",
                "'any':MANY",
                "'span':1e99999999",
                "'time':1e-99999999",
                "'time':'MANY.5'",
                "'inner':{'amount':1e99999999,'type':'Price'}",
                "'inner':{'type':'Price','amount':0e-1001}",
                "'inner':{'type':'Price','amount':'1\\u006599999999'}",
                "'inner':{'type':'Keyed','plain':{'1e99999999':''}}",
                "'inner':{'type':'Keyed','composite':{'{\\'type\\':\\'Price\\',\\'amount\\':1e9999}':''}}"
            })
    void aCostlyNumberOfAClientIsRefused(String field) {
        for (Codec<Input> codec : CODECS) {
            assertThatThrownBy(() -> decode(codec, field))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("1000");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'tiny':-128",
                "'count':'9223372036854775807'",
                "'boxed':null",
                "'ratio':0.1",
                "'real':'-Infinity'",
                "'real':4.9e-324",
                "'real':-0.0",
                "'flag':true",
                "'letter':' '",
                "'maybe':null",
                "'any':['1e99999999',1.5,{'a':2}]",
                "'span':-1.5",
                "'tree':{'a':[1,2.5,null,'']}",
                "'span':'PT-1.5S'",
                "'time':1767621779.5",
                "'day':[2026,1,5]",
                "'bytes':'yA=='",
                "'vector':[1,'NaN']",
                "'unit':'DAYS'",
                "'inner':{'type':'Price','amount':1e1000}",
                "'inner':{'type':'Keyed','plain':{'19.90':'MANY'}}"
            })
    void aValueThatFitsIsReadLikeAStoredOne(String field) {
        for (Codec<Input> codec : CODECS) {
            assertThat(ExactCodec.of(codec).encodeRequest(decode(codec, field)))
                    .isEqualTo(codec.encode(codec.decode(json("{'type':'Mixed'," + field + "}"))));
        }
    }

    @Test
    void aCostlyNumberIsNotSentButStillLoads() {
        BigDecimal huge = new BigDecimal("1e99999999");
        for (Codec<Input> codec : CODECS) {
            for (Input input :
                    List.of(
                            new Price(huge),
                            new Quoted(huge),
                            new Keyed(Map.of(huge, ""), Map.of()),
                            new Keyed(Map.of(), Map.of(new Price(huge), "")))) {
                assertThatThrownBy(() -> ExactCodec.of(codec.strict()).encodeRequest(input))
                        .isInstanceOf(NumberTooLarge.class);
                assertThat(codec.strict().decode(codec.encode(input))).isEqualTo(input);
            }
            assertThat(((Mixed) codec.strict().decode(json("{'type':'Mixed','tiny':200}"))).tiny())
                    .isEqualTo((byte) -56);
        }
    }

    /// With a step of -31, all keys have the same hash code.
    private static String keys(String field, int count, int step) {
        boolean isSet = field.equals("points");
        return IntStream.range(0, count)
                .mapToObj(i ->
                        isSet
                                ? "{'x':" + i + ",'y':" + i * step + "}"
                                : "'[" + i + "," + i * step + "]':[]")
                .collect(
                        Collectors.joining(
                                ",", "'" + field + (isSet ? "':[" : "':{"), isSet ? "]" : "}"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"points", "byPair"})
    void manyKeysWithOneHashCodeAreRefused(String field) {
        for (Codec<Input> codec : CODECS) {
            for (String cheap : List.of(keys(field, 1_000, -31), keys(field, 3_000, 1))) {
                assertThat(decode(codec, cheap))
                        .isEqualTo(codec.decode(json("{'type':'Mixed'," + cheap + "}")));
            }
            assertThatThrownBy(() -> decode(codec, keys(field, 1_001, -31)))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("the same hash code");
        }
    }

    record Pay(BigDecimal amount) implements Write<Boolean> {}

    @Test
    void aMessageToAnEntityHasTheSameLimit() {
        var till = Entity.of("till", 0L).onWrite(Pay.class, (_, _) -> true);

        assertThatThrownBy(() ->
                        EntityRequest.Call.of(
                                till.type(), "a", new Pay(new BigDecimal("1e-1001")), null))
                .isInstanceOfSatisfying(
                        EntityException.class,
                        refused ->
                                assertThat(refused.kind())
                                        .isEqualTo(EntityException.Kind.TOO_LARGE));
    }
}
