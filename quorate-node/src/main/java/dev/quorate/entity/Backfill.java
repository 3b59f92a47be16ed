package dev.quorate.entity;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.quorate.types.Bytes;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/// A change of all stored entities of a type (rules V7 and V8).
///
/// @hidden
public sealed interface Backfill {
    /// Under which the cluster records it.
    String name();

    /// See [Entity#backfill].
    record OfEntity(String name, Consumer<EntityHandle<Object>> handler) implements Backfill {}

    /// See [Entity#backfillJson].
    ///
    /// @param collection empty for the value
    record OfJson(String name, String collection, UnaryOperator<JsonNode> repair)
            implements Backfill {
        private static final JsonMapper EXACT =
                JsonMapper.builder()
                        .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
                        .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
                        .build();

        /// The repaired JSON; the same bytes if nothing changes.
        public Bytes apply(Bytes stored) {
            try {
                JsonNode before = EXACT.readTree(stored.toUtf8());
                JsonNode after = repair.apply(before.deepCopy());
                return before.equals(after) ? stored : Bytes.wrap(EXACT.writeValueAsBytes(after));
            } catch (JsonProcessingException failure) {
                throw new IllegalArgumentException("the stored value is no JSON", failure);
            }
        }
    }
}
