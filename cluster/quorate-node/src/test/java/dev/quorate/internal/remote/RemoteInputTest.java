package dev.quorate.internal.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.quorate.internal.json.ClientJson;
import dev.quorate.node.Json;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardId;
import java.math.BigDecimal;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What a node makes of a client's JSON and ids.
///
/// Rule C6: otherwise a client could stop all replicas, or load code.
class RemoteInputTest {
    sealed interface Entry {}

    record Pay(long amount, BigDecimal rate) implements Entry {}

    record Close() implements Entry {}

    record WithClass(List<Class<?>> kinds) {}

    record WithTypeId(@JsonTypeInfo(use = JsonTypeInfo.Id.CLASS) Object any) {}

    private static <T> T decode(Class<T> type, String name, String json) {
        return ClientJson.of(Json.codec(type)).decode(name, Bytes.utf8(json));
    }

    @Test
    void theNameSelectsAPermittedClassAndNumbersKeepTheirDigits() {
        String digits = "0.10000000000000000000001";
        assertThat(decode(Entry.class, "Pay", "{\"amount\":5,\"rate\":" + digits + "}"))
                .isEqualTo(new Pay(5, new BigDecimal(digits)));
        assertThat(decode(Entry.class, "Entry", "{\"type\":\"Close\"}")).isEqualTo(new Close());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "null",
                "[]",
                "{\"amount\":5",
                "{\"amount\":5} 6",
                "{\"amount\":5,\"amount\":6}",
                "{\"amount\":5.5}",
                "{\"amont\":5}",
                "{\"type\":\"Close\"}"
            })
    void anythingButOneExactMessageIsRefused(String json) {
        assertThatThrownBy(() -> decode(Entry.class, "Pay", json))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> decode(Pay.class, "Pay", json))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void aClientCannotNameAClass() {
        assertThatThrownBy(() ->
                        decode(WithClass.class, "WithClass", "{\"kinds\":[\"java.lang.String\"]}"))
                .hasMessageContaining("names a class");
        assertThatThrownBy(() ->
                        decode(
                                WithTypeId.class,
                                "WithTypeId",
                                "{\"any\":[\"java.util.ArrayList\",[]]}"))
                .hasMessageContaining("names a class");
    }

    /// Rule C1: otherwise a retry would be applied twice, or get another user's result.
    @Test
    void anIdBelongsToItsUser() {
        long expiry = 1_800_000_000_000_000L;
        WriteId own = WriteId.of("shop", Bytes.utf8("1"), 0, expiry, 7);
        assertThat(WriteId.of("shop", Bytes.utf8("1"), 0, expiry, 7)).isEqualTo(own);
        assertThat(WriteId.of("admin", Bytes.utf8("1"), 0, expiry, 7)).isNotEqualTo(own);
        assertThat(WriteId.of("sho", Bytes.utf8("p1"), 0, expiry, 7)).isNotEqualTo(own);
        WriteId numbered = WriteId.of("shop", Bytes.utf8("1"), 5, expiry, 7);
        assertThat(numbered.high()).isEqualTo(own.high());
        assertThat(WriteId.of("admin", Bytes.utf8("1"), 5, expiry, 7)).isNotEqualTo(numbered);
        assertThat(WriteId.of("shop", Bytes.utf8("1"), 5, expiry, 7)).isEqualTo(numbered);
        assertThat(own.transactionKey(new VShardId(3)).notAfterMicros()).isEqualTo(expiry);
    }
}
