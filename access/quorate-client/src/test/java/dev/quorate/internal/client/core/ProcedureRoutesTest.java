package dev.quorate.internal.client.core;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProcedureRoutesTest {
    private final ProcedureRoutes routes = new ProcedureRoutes();

    private static ClientCommand call(String json) {
        return ClientCommand.of(ClientCommand.Kind.WRITE, "Q.CALL", "Pay", json);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    {"to":"bob","from":"ada"}  | ada        | {"to":"ada","from":"zoë"} | zoë
                    {"amount":1,"id":17}       | {cart17}:a | {"amount":2,"id":-4}      | {cart-4}:a
                    {"ids":["a","b"]}          | a          | {"ids":["c"]}             | c
                    {"order":{"id":"o1"}}      | o1         | {"order":{"id":"o2"}}     | o2
                    {"amount":5}               | till       | {"amount":6}              | till
                    {"from":"ada"}             | ada        | {"from":null}             |
                    """)
    void oneKeyGivesThoseOfLaterCalls(String first, String key, String next, String expected) {
        routes.learn(call(first), key, 0);
        assertThat(routes.routed(call(next)).key()).isEqualTo(expected);
    }

    @Test
    void aWrongRuleIsReplacedAndAnEmptyKeyRemovesIt() {
        ClientCommand call = call("{\"amount\":1,\"id\":2}");
        routes.learn(call("{\"amount\":1,\"id\":1}"), "1", 0);
        assertThat(routes.asks(call, 1)).isFalse();
        assertThat(routes.asks(call, ClientTime.SECOND_NANOS)).isTrue();
        routes.learn(call, "2", ClientTime.SECOND_NANOS);
        assertThat(routes.routed(call).key()).isEqualTo("2");
        routes.learn(call, "", ClientTime.SECOND_NANOS);
        assertThat(routes.routed(call).key()).isNull();
    }
}
