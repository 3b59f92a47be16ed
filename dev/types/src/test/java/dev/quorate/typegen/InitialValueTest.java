package dev.quorate.typegen;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.entity.Entity;
import java.lang.reflect.Method;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node starts with every initial value that `Entity.of` accepts.
class InitialValueTest {
    /// The mapping of 0.3.0 does not check the type of `getURL`, and cannot write it.
    private static final String SOURCE =
            """
            package limits;
            @lombok.Value class Value {
                Account URL;
                long iPhone;
                public static Object of(long amount) { return new Value(new Account(new Limit(amount, 30), 1), 1); }
            }
            record Account(Limit limit, long id) {}
            class Limit {
                private final long amount;
                private final long days;
                public Limit(long amount, long days) { this.amount = amount; this.days = days; }
            }
            """;

    @Test
    void aValueThatOnlyTheCurrentMappingWritesIsCompared(@TempDir Path directory) throws Exception {
        try (URLClassLoader classes =
                Compilers.compile(Map.of("limits", SOURCE), /* isKotlin= */ false, directory)) {
            Method of = classes.loadClass("limits.Value").getMethod("of", long.class);
            of.setAccessible(true);
            Entity<?> five = Entity.of("limit", of.invoke(null, 5));
            Entity<?> six = Entity.of("limit", of.invoke(null, 6));

            Deployment deployment = new Deployment(five, List.of());
            assertThat(deployment.refusalOf(five)).isEmpty();
            assertThat(deployment.refusalOf(six)).contains("amount");
        }
    }
}
