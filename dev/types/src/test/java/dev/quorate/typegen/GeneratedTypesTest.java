package dev.quorate.typegen;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.client.CallRejectedException;
import dev.quorate.client.MessageCodec;
import dev.quorate.client.QuorateClient;
import dev.quorate.entities.Entities;
import dev.quorate.entities.EntityTester;
import dev.quorate.entity.Entity;
import dev.quorate.entity.EntityException;
import dev.quorate.entity.EntityHandle;
import dev.quorate.entity.EntityView;
import dev.quorate.listener.QuorateListener;
import dev.quorate.message.Message;
import dev.quorate.message.Recipient;
import dev.quorate.message.UnreadableReplyException;
import dev.quorate.node.Quorate;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JacksonModule;
import tools.jackson.module.kotlin.KotlinModule;

/// Generates the types of applications, and checks that their values return as they were written:
/// through a node and a client, and after a change of the program. `-Dtest.seed` and
/// `-Dtypes.count` choose other programs.
class GeneratedTypesTest {
    private static final long TEST_SEED = Long.getLong("test.seed", 1);
    private static final long SEED = TEST_SEED * 100_000;
    private static final int VALUES = 6;

    @TempDir Path directory;

    private final List<String> faults = new ArrayList<>();
    private final Map<String, Integer> counts = new TreeMap<>();

    /// A program, and the same after one change.
    private record Pair(
            String name, long seed, Program first, Program second, ProgramChange change) {
        String source() {
            return "\n" + SourceText.of(first, name).replaceAll("(import|package) .*\n", "");
        }
    }

    @Test
    @Tag("full")
    @Tag("always")
    void valuesOfJavaAndLombokReturnAsTheyWereWritten() throws Exception {
        check(/* isKotlin= */ false, Integer.getInteger("types.count", 50));
    }

    @Test
    @Tag("full")
    @Tag("always")
    void valuesOfKotlinReturnAsTheyWereWritten() throws Exception {
        check(/* isKotlin= */ true, Integer.getInteger("types.count", ProgramChange.ALL.size()));
    }

    private void check(boolean isKotlin, int count) throws Exception {
        List<Pair> pairs =
                IntStream.range(0, count).mapToObj(number -> pair(number, isKotlin)).toList();
        Map<String, Program> programs = new TreeMap<>();
        pairs.forEach(one ->
                programs.putAll(Map.of(one.name(), one.first(), one.name() + "b", one.second())));
        try (URLClassLoader classes = Compilers.compile(programs, directory)) {
            Map<Pair, Entity<?>> accepted = new LinkedHashMap<>();
            for (Pair pair : pairs) {
                Optional.ofNullable(define(pair, classes, ""))
                        .ifPresent(type -> accepted.put(pair, type));
            }
            callAll(accepted, classes);
            for (Map.Entry<Pair, Entity<?>> one : accepted.entrySet()) {
                checkChange(one.getKey(), one.getValue(), classes);
            }
        }
        assertThat(faults).as("seed %d, %s", TEST_SEED, counts).isEmpty();
        assertThat(counts.getOrDefault("returned", 0)).isGreaterThan(count * VALUES);
        assertThat(counts).containsKeys("refused values", "accepted changes", "refused changes");
    }

    /// The changes take turns, each with the first program that it fits.
    private static Pair pair(int number, boolean isKotlin) {
        for (int attempt = 0; ; attempt++) {
            long seed = SEED + number * 200L + attempt;
            ProgramChange change =
                    ProgramChange.ALL.get(
                            Math.floorMod(
                                    TEST_SEED + number + attempt / 100, ProgramChange.ALL.size()));
            Program first = ProgramGenerator.of(seed, isKotlin);
            Program second = ProgramGenerator.of(seed, isKotlin);
            for (int i = 0; i < first.types.size(); i++) {
                if (change.fits().test(first.types.get(i)) && isUsed(first, first.types.get(i))) {
                    change.before().accept(first.types.get(i));
                    change.before().accept(second.types.get(i));
                    change.change().accept(second.types.get(i));
                    return new Pair("p" + number, seed, first, second, change);
                }
            }
        }
    }

    private static boolean isUsed(Program program, Program.Declaration type) {
        return type.name.equals("Value")
                || !type.parent.isEmpty()
                || program.types.stream()
                        .flatMap(one -> one.members.stream())
                        .anyMatch(one -> one.type.contains(type.name));
    }

    private void count(String what) {
        counts.merge(what, 1, Integer::sum);
    }

    private void fault(Pair pair, String what) {
        if (faults.stream().noneMatch(one -> one.startsWith(pair.name() + ":"))) {
            faults.add(pair.name() + ": " + what + pair.source());
        }
    }

    private void refused(Pair pair, boolean isExpected, String where, RuntimeException refusal) {
        count("refused values");
        if (!isExpected) {
            fault(
                    pair,
                    where
                            + " refuses what JSON can keep: "
                            + refusal
                            + (refusal.getCause() == null ? "" : ", " + refusal.getCause()));
        }
    }

    private static JacksonModule[] modulesOf(Pair pair) {
        return pair.first().isKotlin
                ? new JacksonModule[] {new KotlinModule.Builder().build()}
                : new JacksonModule[0];
    }

    private static RandomValues valuesOf(Pair pair, int number) {
        return new RandomValues(pair.seed() * 31 + number, !pair.first().isKotlin);
    }

    /// Null if the type is refused. Its initial value is the first one that is accepted.
    @SuppressWarnings({"unchecked", "rawtypes"}) // the classes are generated
    private @Nullable Entity<?> define(Pair pair, ClassLoader classes, String suffix)
            throws ReflectiveOperationException {
        Class value = classes.loadClass(pair.name() + suffix + ".Value");
        Field content = Fields.of(classes.loadClass(pair.name() + suffix + ".Put")).getFirst();

        for (int number = 0; number < VALUES; number++) {
            try {
                return Entity.<Object>of(
                                pair.name(),
                                value,
                                valuesOf(pair, number).of(value),
                                modulesOf(pair))
                        .onWrite(
                                (Class) content.getDeclaringClass(),
                                (entity, put) ->
                                        ((EntityHandle<Object>) entity)
                                                .set(contentOf(content, put)))
                        .onRead(
                                (Class) classes.loadClass(pair.name() + suffix + ".Get"),
                                (entity, _) -> ((EntityView<?>) entity).get());
            } catch (EntityException refusal) {
                refused(pair, pair.first().isLossy || !suffix.isEmpty(), "the type", refusal);
            } catch (InvocationTargetException _) {
                // the second program refuses null
            }
        }
        return null;
    }

    private static Object contentOf(Field content, Object put) {
        try {
            return content.get(put);
        } catch (IllegalAccessException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private static Message<?> create(ClassLoader classes, String name, Object... arguments)
            throws ReflectiveOperationException {
        Constructor<?> constructor = classes.loadClass(name).getDeclaredConstructors()[0];
        constructor.setAccessible(true);
        return (Message<?>) constructor.newInstance(arguments);
    }

    private void callAll(Map<Pair, Entity<?>> accepted, ClassLoader classes) throws Exception {
        try (Quorate node =
                        Quorate.builder(directory.resolve("node"))
                                .machines(Entities.of(accepted.values().toArray(Entity<?>[]::new)))
                                .setting("engine.kind", "memory")
                                .setting("redis.listen", "127.0.0.1:0")
                                .start();
                QuorateListener listener = QuorateListener.start(node);
                QuorateClient client = clientOf(listener, accepted.keySet().iterator().next())) {
            for (Map.Entry<Pair, Entity<?>> one : accepted.entrySet()) {
                Pair pair = one.getKey();
                for (int number = 0; number < VALUES; number++) {
                    Object value =
                            valuesOf(pair, number).of(classes.loadClass(pair.name() + ".Value"));
                    Map<String, Recipient> callers = new LinkedHashMap<>();
                    for (String writer : List.of("the node", "the client")) {
                        String key = writer + number;
                        callers.put("the node", node.entity(one.getValue(), key));
                        callers.put("the client", client.entity(pair.name(), key));
                        writeAndRead(pair, value, writer, callers, classes);
                    }
                }
            }
        }
    }

    private static QuorateClient clientOf(QuorateListener listener, Pair pair) {
        return QuorateClient.builder("127.0.0.1:" + listener.address().getPort())
                .codec(MessageCodec.json(modulesOf(pair)))
                .deadline(Duration.ofMinutes(1))
                .build();
    }

    private void writeAndRead(
            Pair pair,
            Object value,
            String writer,
            Map<String, Recipient> callers,
            ClassLoader classes)
            throws ReflectiveOperationException {
        if (call(
                pair,
                writer,
                Objects.requireNonNull(callers.get(writer)),
                create(classes, pair.name() + ".Put", value),
                value,
                pair.first().isLossy)) {
            for (Map.Entry<String, Recipient> reader : callers.entrySet()) {
                call(
                        pair,
                        reader.getKey(),
                        reader.getValue(),
                        create(classes, pair.name() + ".Get"),
                        value,
                        /* mayRefuse= */ false);
            }
        }
    }

    /// A client may refuse only before it sends. The node refuses what it cannot store.
    private boolean call(
            Pair pair,
            String name,
            Recipient caller,
            Message<?> message,
            Object expected,
            boolean mayRefuse) {
        try {
            Object reply = caller.ask(message);
            count("returned");
            if (!Fields.describe(reply).equals(Fields.describe(expected))) {
                fault(
                        pair,
                        name
                                + " has got "
                                + Fields.describe(reply)
                                + " for "
                                + Fields.describe(expected));
            }
            return true;
        } catch (EntityException | IllegalArgumentException | CallRejectedException refusal) {
            refused(pair, mayRefuse, name, refusal);
        } catch (UnreadableReplyException late) {
            fault(pair, name + " cannot read its reply: " + late.getCause());
        }
        return false;
    }

    /// A change must be refused at the start, or leave all values as they were.
    private void checkChange(Pair pair, Entity<?> first, ClassLoader classes)
            throws ReflectiveOperationException {
        Entity<?> second = define(pair, classes, "b");
        List<Object> values = new ArrayList<>();
        for (int number = 0; number < 4 * VALUES; number++) {
            values.add(valuesOf(pair, number).of(first.type().valueClass()));
        }
        Deployment deployment = new Deployment(first, values);
        String refusal =
                second == null
                        ? "the type is refused"
                        : deployment.refusalOf(second.allowChange("initial"));
        count(refusal.isEmpty() ? "accepted changes" : "refused changes");
        if (second == null || !refusal.isEmpty()) {
            if (pair.change().isSafe() && !pair.first().isLossy) {
                fault(
                        pair,
                        "the safe change \"" + pair.change().name() + "\" is refused: " + refusal);
            }
            return;
        }
        EntityTester<Object> started = deployment.start(second.allowChange("initial"));
        for (int number : deployment.stored) {
            Object written = Fields.describe(values.get(number));
            Object read = Fields.describe(started.inspect("" + number, EntityView::get));
            if (!read.equals(written)) {
                fault(
                        pair,
                        "after \"" + pair.change().name() + "\", " + written + " reads as " + read);
            }
        }
    }
}
