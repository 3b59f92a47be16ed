package dev.quorate.typegen;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.json.JsonFormats;
import dev.quorate.internal.json.JsonFormats.Use;
import dev.quorate.internal.service.ExactCodec;
import dev.quorate.service.Codec;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JacksonModule;
import tools.jackson.module.kotlin.KotlinModule;

/// Every codec writes, digests and reads generated and [UnusualTypes] as 0.4.0 did, with Jackson 2.
///
/// A recording has a line for each value: its name, a hash of all results, and the start of an
/// entity's JSON. `target/recorded-json` gets the lines of a run, and the whole results. To record
/// again, run this package with the libraries of `tools/released.sh 807f8c23` and Jackson 2's
/// imports.
class RecordedJsonTest {
    private static final int VALUES = 3;
    private static final int SHOWN_LENGTH = 70;

    /// The last one with the former mapping.
    private static final int OLD_CLUSTER_VERSION = 5;

    @TempDir Path directory;
    private final List<String> lines = new ArrayList<>();
    private final List<String> results = new ArrayList<>();

    @Test
    void unusualTypes() throws IOException {
        JsonFormats formats = new JsonFormats(List.of());
        for (Object value : UnusualTypes.values()) {
            String name = value.getClass().getSimpleName();
            add(
                    name,
                    written(
                            codecsOf(formats, value.getClass()),
                            value,
                            _ -> !name.equals("Accessors")));
        }
        for (Map.Entry<Class<?>, String> text : UnusualJson.texts()) {
            List<String> read = new ArrayList<>();
            codecsOf(formats, text.getKey())
                    .forEach((use, codec) ->
                            read.add(
                                    attempt(() ->
                                            codec.encode(codec.decode(Bytes.utf8(text.getValue())))
                                                    .toUtf8())
                                            + " "
                                            + use));
            add(text.getKey().getSimpleName() + " " + text.getValue(), read);
        }
        compare("unusual");
    }

    @Test
    @Tag("full")
    @Tag("always")
    void generatedJava() throws Exception {
        generate(
                new JsonFormats(List.of()),
                /* isKotlin= */ false,
                Integer.getInteger("types.count", 60));
        compare("java");
    }

    @Test
    @Tag("full")
    void generatedKotlin() throws Exception {
        List<JacksonModule> modules = List.of(new KotlinModule.Builder().build());
        generate(
                new JsonFormats(modules),
                /* isKotlin= */ true,
                Integer.getInteger("types.count", 60));
        compare("kotlin");
    }

    private void generate(JsonFormats formats, boolean isKotlin, int count) throws Exception {
        Map<String, Program> programs = new LinkedHashMap<>();
        for (int seed = 0; seed < count; seed++) {
            programs.put("p" + seed, ProgramGenerator.of(seed, isKotlin));
        }
        try (URLClassLoader classes = Compilers.compile(programs, directory)) {
            for (Map.Entry<String, Program> program : programs.entrySet()) {
                Class<?> type = classes.loadClass(program.getKey() + ".Value");
                Map<String, Codec<Object>> codecs = codecsOf(formats, type);
                Predicate<String> hasOrder = orderOf(program.getValue());
                RandomValues values = new RandomValues(program.getKey().hashCode(), !isKotlin);
                for (int i = 0; i < VALUES; i++) {
                    add(program.getKey(), written(codecs, values.of(type), hasOrder));
                }
            }
        }
    }

    /// Without those that refuse the type.
    private static Map<String, Codec<Object>> codecsOf(JsonFormats formats, Class<?> type) {
        Map<String, Codec<Object>> codecs = new LinkedHashMap<>();
        for (Use use : List.of(Use.ROW, Use.REQUEST, Use.REPLY, Use.STATE)) {
            try {
                Codec<Object> codec = formats.codec(use, formats.typeOf(use, type), "a test");
                codecs.put(use + " strict", codec.strict());
                codecs.put(use + " plain", codec);
                codecs.put(use + " legacy", codec.legacy());
                codecs.put(
                        use + " former",
                        ExactCodec.of(codec.strict()).inClusterVersion(OLD_CLUSTER_VERSION));
            } catch (IllegalArgumentException _) {
                // its results are missing
            }
        }
        return codecs;
    }

    /// The codecs whose order is the same in every JVM. Services write sets by their hash codes,
    /// and getters without a field of their name follow in the order of reflection.
    private static Predicate<String> orderOf(Program program) {
        boolean hasSets = SourceText.of(program, "p").matches("(?s).*\\bSet<.*");
        boolean hasGetters =
                program.types.stream()
                        .filter(one ->
                                one.style != Program.Style.RECORD
                                        && one.style != Program.Style.ENUM)
                        .anyMatch(one ->
                                one.members.stream()
                                                        .filter(field ->
                                                                field.name.matches(
                                                                        ".?[A-Z].*|is.*"))
                                                        .count()
                                                + (one.body.contains("isLarge") ? 2 : 0)
                                        > 1);
        return use -> !hasGetters && (!hasSets || use.startsWith("ROW"));
    }

    private static List<String> written(
            Map<String, Codec<Object>> codecs, Object value, Predicate<String> isOrdered) {
        List<String> all = new ArrayList<>();
        codecs.forEach((use, codec) -> {
            boolean hasOrder = isOrdered.test(use);
            String json = attempt(() -> codec.encode(value).toUtf8());
            String again = attempt(() -> codec.encode(codec.decode(Bytes.utf8(json))).toUtf8());
            all.add(
                    "%s %s: length %d, digest %x, content %s, format %x, again %s"
                            .formatted(
                                    hasOrder ? json : "",
                                    use,
                                    json.length(),
                                    codec.digest(Bytes.utf8(json)),
                                    attempt(() -> codec.digestOfContent(value)),
                                    codec.format(1),
                                    hasOrder ? again : codec.digest(Bytes.utf8(again))));
        });
        return all;
    }

    private static String attempt(Supplier<Object> step) {
        try {
            return step.get().toString();
        } catch (RuntimeException _) {
            return "refused";
        }
    }

    private void add(String name, List<String> own) {
        String first = own.isEmpty() ? "refused" : own.getFirst().replaceFirst(" ROW strict.*", "");
        lines.add(
                "%s %08x %s"
                        .formatted(
                                name,
                                own.hashCode(),
                                first.substring(0, Math.min(first.length(), SHOWN_LENGTH)))
                        .replaceAll("[^ -~]", "?")
                        .strip());
        own.forEach(one -> results.add(name + " " + one.replaceAll("[\\n\\r\\p{Cs}]", "¶")));
    }

    private void compare(String name) throws IOException {
        Path run = Files.createDirectories(Path.of("target/recorded-json"));
        Files.write(run.resolve(name + ".txt"), lines);
        Files.write(run.resolve(name + "-results.txt"), results);
        assertThat(lines)
                .containsExactlyElementsOf(
                        Files.readAllLines(
                                Path.of(
                                        "src/test/resources/dev/quorate/typegen/recorded-"
                                                + name
                                                + ".txt")));
    }
}
