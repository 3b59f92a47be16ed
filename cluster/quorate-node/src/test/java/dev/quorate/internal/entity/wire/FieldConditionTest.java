package dev.quorate.internal.entity.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.internal.entity.ExactJson;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

class FieldConditionTest {
    private static final JsonNode TICKET =
            ExactJson.parse(
                    """
                    {"n":1.50,"text":"a=b","done":false,"tags":["x","y"],"parts":[{"id":1}],"none":null}
                    """);

    @ParameterizedTest
    @ValueSource(
            strings = {
                "n=1.5",
                "text=a=b",
                "done=false",
                "tags=y",
                "parts.id=1",
                "none=null",
                "missing.too=null",
                "tags!=z",
                "n!=x"
            })
    void aConditionHoldsAndItsOppositeDoesNot(String text) {
        FieldCondition condition = FieldCondition.parse(text);

        assertThat(condition).hasToString(text);
        assertThat(condition.holdsFor(TICKET)).isTrue();
        assertThat(
                        new FieldCondition(
                                        condition.path(), !condition.isNegated(), condition.value())
                                .holdsFor(TICKET))
                .isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"n", "=1", "n>=1", "n = 1"})
    void otherOperatorsAreRefused(String text) {
        assertThatThrownBy(() -> FieldCondition.parse(text)).hasMessageContaining("FIELD=VALUE");
    }
}
