package dev.quorate.internal.entity;

import dev.quorate.types.Bytes;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.util.JsonParserDelegate;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.cfg.JsonNodeFeature;
import tools.jackson.databind.json.JsonMapper;

/// Trees of stored JSON, whose numbers keep all their digits.
public final class ExactJson {
    private static final JsonMapper MAPPER =
            JsonMapper.builderWithJackson2Defaults()
                    .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
                    .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                    .build();

    private ExactJson() {}

    /// Parses one value.
    ///
    /// @throws JacksonException if the text is none
    public static JsonNode parse(String text) {
        try (JsonParser in = new ExactDecimals(MAPPER.createParser(text))) {
            return MAPPER.readValue(in, JsonNode.class);
        }
    }

    /// A stored value; as a text in Base64 if it is no JSON, like some of an adapted service.
    public static JsonNode ofStored(Bytes stored) {
        try {
            return parse(stored.toUtf8());
        } catch (JacksonException _) {
            return MAPPER.getNodeFactory().binaryNode(stored.toByteArray());
        }
    }

    public static Bytes write(JsonNode tree) {
        return Bytes.wrap(MAPPER.writeValueAsBytes(tree));
    }

    /// Reads fractions as `BigDecimal`, except -0.0, which that class lacks.
    private static final class ExactDecimals extends JsonParserDelegate {
        ExactDecimals(JsonParser source) {
            super(source);
        }

        @Override
        public NumberTypeFP getNumberTypeFP() {
            return getString().equals("-0.0") ? NumberTypeFP.DOUBLE64 : NumberTypeFP.BIG_DECIMAL;
        }
    }
}
