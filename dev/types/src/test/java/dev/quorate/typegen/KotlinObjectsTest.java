package dev.quorate.typegen;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.client.MessageCodec;
import dev.quorate.entity.Entity;
import dev.quorate.types.Bytes;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.module.kotlin.KotlinModule;

/// A Kotlin `object` has no `equals`, so it must return as its one instance.
@Tag("full")
@Tag("always")
class KotlinObjectsTest {
    private static final String SOURCE =
            """
            package objects
            sealed class State(val code: Int) {
                object Open : State(1) { val tags = mutableListOf("a") }
                data object Paid : State(2)
                companion object None : State(3)
            }
            data class Value(
                val state: State = State.Open,
                val all: Set<State> = setOf(State.Open, State.Paid, State.None),
                val counts: Map<State, Int> = mapOf(State.Open to 1),
                val unit: Unit = Unit,
            )
            """;

    @Test
    @SuppressWarnings("unchecked") // the class is compiled by the test
    void anObjectReturnsAsItselfAndKeepsItsConstants(@TempDir Path directory) throws Exception {
        try (URLClassLoader classes =
                Compilers.compile(Map.of("objects", SOURCE), /* isKotlin= */ true, directory)) {
            Class<Object> type = (Class<Object>) classes.loadClass("objects.Value");
            Object value = type.getConstructor().newInstance();
            var stored =
                    Entity.of("value", type, value, new KotlinModule.Builder().build())
                            .type()
                            .value();
            Bytes json = stored.encodeVerified(value);
            String text = new String(json.toByteArray(), StandardCharsets.UTF_8);
            String older = text.replace("\"code\":1", "\"code\":9");
            assertThat(older).isNotEqualTo(text);

            assertThat(stored.<Object>decode(Bytes.utf8(older))).isEqualTo(value);
            assertThat(MessageCodec.json(new KotlinModule.Builder().build()).decode(older, type))
                    .isEqualTo(value);
            assertThat(stored.encodeVerified(value)).isEqualTo(json);
            assertThat(stored.inLog().<Object>decode(json))
                    .as("before version 7")
                    .isNotEqualTo(value);
        }
    }
}
