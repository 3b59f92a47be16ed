package dev.quorate.typegen;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.UnknownCommand;
import dev.quorate.entity.Entity;
import dev.quorate.entity.EntityException;
import dev.quorate.internal.entity.StoredType;
import dev.quorate.internal.json.JsonSchemas;
import dev.quorate.internal.json.Schema;
import dev.quorate.types.Bytes;
import java.io.InputStream;
import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JacksonModule;
import tools.jackson.module.kotlin.KotlinModule;

/// Changes of constructors, accessors, defaults, `equals` and `compareTo`, on stored values. A case
/// in the resources begins with `# name: starts` or `# name: refused`. In its source, `«a¦b»` is
/// `a` in the first release and `b` in the second.
class ChangedCodeTest {
    private static final String VARIANTS = "«([^¦]*)¦([^»]*)»";

    private static final int VALUES = 200;

    @TempDir Path directory;

    @Test
    @Tag("full")
    @Tag("always")
    void onlyHarmlessChangesOfJavaAndLombokStart() throws Exception {
        check("java-changes.txt", /* isKotlin= */ false);
    }

    @Test
    @Tag("full")
    @Tag("always")
    void onlyHarmlessChangesOfKotlinStart() throws Exception {
        check("kotlin-changes.txt", /* isKotlin= */ true);
    }

    private void check(String resource, boolean isKotlin) throws Exception {
        List<String> titles = new ArrayList<>();
        Map<String, String> sources = new TreeMap<>();
        try (InputStream in = Objects.requireNonNull(getClass().getResourceAsStream(resource))) {
            String all = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            for (String text : all.substring(2).split("\n# ", -1)) {
                String[] parts = text.split("\n", 2);
                for (int release = 1; release <= 2; release++) {
                    String name = "c" + titles.size() + "r" + release;
                    sources.put(
                            name,
                            SourceText.header(name) + parts[1].replaceAll(VARIANTS, "$" + release));
                }
                titles.add(parts[0]);
            }
        }
        List<String> faults = new ArrayList<>();
        try (URLClassLoader classes = Compilers.compile(sources, isKotlin, directory)) {
            for (int i = 0; i < titles.size(); i++) {
                Entity<?> first = define(classes.loadClass("c" + i + "r1.Value"), isKotlin);
                boolean isHarmless = titles.get(i).endsWith(": starts");
                Entity<?> second;
                try {
                    second = define(classes.loadClass("c" + i + "r2.Value"), isKotlin);
                } catch (EntityException refused) {
                    assertThat(isHarmless).as("%s: %s", titles.get(i), refused).isFalse();
                    continue;
                }
                Deployment deployment =
                        new Deployment(first, valuesOf(first, isHarmless ? second : first));
                String found = deployment.refusalOf(second);
                if (isHarmless != found.isEmpty() || deployment.stored.size() < VALUES / 10) {
                    faults.add(
                            "%s, but %d values give [%s]%n"
                                    .formatted(titles.get(i), deployment.stored.size(), found));
                }
                assertThat(deployment.refusalOf(first)).as(titles.get(i)).isEmpty();
            }
        }
        assertThat(faults).isEmpty();
    }

    /// @param checker admits the values, as a new check in a constructor must
    private static List<Object> valuesOf(Entity<?> writer, Entity<?> checker) {
        RandomJson guesses = new RandomJson();
        Schema schema = JsonSchemas.of(writer.type().value().codec());
        List<Object> values = new ArrayList<>();
        for (int left = 20 * VALUES; left > 0 && values.size() < VALUES; left--) {
            try {
                Object value =
                        writer.type().value().decode(Bytes.utf8(guesses.of(schema).toString()));
                StoredType format = checker.type().value();
                var _ = format.encode(format.decode(writer.type().value().encodeVerified(value)));
                values.add(value);
            } catch (UnknownCommand | EntityException _) {
                // a wrong guess
            }
        }
        return values;
    }

    /// The initial value comes from the shortest constructor, with null or 0 for each parameter.
    @SuppressWarnings("unchecked") // the class is compiled by the test
    private static Entity<?> define(Class<?> type, boolean isKotlin) throws Exception {
        Constructor<?> constructor =
                Stream.of(type.getDeclaredConstructors())
                        .min(Comparator.comparingInt(Constructor::getParameterCount))
                        .orElseThrow();
        constructor.setAccessible(true);
        Object initial =
                constructor.newInstance(
                        Stream.of(constructor.getParameterTypes())
                                .map(one -> Array.get(Array.newInstance(one, 1), 0))
                                .toArray());
        return Entity.of(
                "value",
                (Class<Object>) type,
                initial,
                isKotlin
                        ? new JacksonModule[] {new KotlinModule.Builder().build()}
                        : new JacksonModule[0]);
    }
}
