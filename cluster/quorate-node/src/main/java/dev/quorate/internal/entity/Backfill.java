package dev.quorate.internal.entity;

import dev.quorate.entity.EntityHandle;
import dev.quorate.types.Bytes;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.util.JsonParserDelegate;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.cfg.JsonNodeFeature;
import tools.jackson.databind.json.JsonMapper;

/// A change of all stored entities of a type (rules V7 and V8).
public sealed interface Backfill {
    /// Under which the cluster records it.
    String name();

    /// See [dev.quorate.entity.Entity#backfill].
    record OfEntity(String name, Consumer<EntityHandle<Object>> handler) implements Backfill {}

    /// See [dev.quorate.entity.Entity#backfillJson].
    ///
    /// @param collection empty for the value
    record OfJson(String name, String collection, UnaryOperator<JsonNode> repair)
            implements Backfill {
        private static final JsonMapper EXACT =
                JsonMapper.builderWithJackson2Defaults()
                        .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
                        .build();

        /// The repaired JSON; the same bytes if nothing changes. It compares texts, because trees
        /// with 1.5 and 1.50 are equal.
        public Bytes apply(Bytes stored) {
            try (JsonParser in = new ExactDecimals(EXACT.createParser(stored.toUtf8()))) {
                JsonNode tree = EXACT.readValue(in, JsonNode.class);
                byte[] before = EXACT.writeValueAsBytes(tree);
                byte[] after = EXACT.writeValueAsBytes(repair.apply(tree));
                return Arrays.equals(before, after) ? stored : Bytes.wrap(after);
            } catch (JacksonException failure) {
                throw new IllegalArgumentException("the stored value is no JSON", failure);
            }
        }

        /// Reads fractions as `BigDecimal`, except -0.0, which that class lacks.
        private static final class ExactDecimals extends JsonParserDelegate {
            ExactDecimals(JsonParser source) {
                super(source);
            }

            @Override
            public NumberTypeFP getNumberTypeFP() {
                return getString().equals("-0.0")
                        ? NumberTypeFP.DOUBLE64
                        : NumberTypeFP.BIG_DECIMAL;
            }
        }
    }
}
