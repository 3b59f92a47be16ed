package dev.quorate.internal.entity;

import dev.quorate.entity.EntityHandle;
import dev.quorate.types.Bytes;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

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

        /// The repaired JSON; the same bytes if nothing changes. It compares texts, because trees
        /// with 1.5 and 1.50 are equal.
        public Bytes apply(Bytes stored) {
            try {
                JsonNode tree = ExactJson.parse(stored.toUtf8());
                Bytes before = ExactJson.write(tree);
                Bytes after = ExactJson.write(repair.apply(tree));
                return before.equals(after) ? stored : after;
            } catch (JacksonException failure) {
                throw new IllegalArgumentException("the stored value is no JSON", failure);
            }
        }
    }
}
