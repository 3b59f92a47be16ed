import dev.quorate.internal.kvsim.StoreSimMain;
import dev.quorate.internal.sim.Scenario;
import dev.quorate.internal.sim.world.Variant;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.instrument.UnmodifiableClassException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.platform.engine.CancellationToken;
import org.junit.platform.engine.Filter;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/// The process that [Mutants] starts: runs checks until one fails or hangs, and writes its name to
/// a file. A check is `test CLASS [METHOD]` or `sim SCENARIO SEED`.
final class Attack {
    static final String SEARCH = "search";
    static final String CONFIRM = "confirm";
    static final String REPLAY = "replay";

    /// Files that [#REPLAY] leaves in a mutant's directory; the second has the time in nanoseconds.
    static final String TRIED = "tried";

    static final String KILLED = "killed";

    private static final Path ROOT = Path.of(System.getProperty("quorate.root", ""));
    private static final Path TESTS = Path.of("src/test/java/dev/quorate");

    /// Seeds of a mutant's own scenario for each round: some bugs need hundreds.
    private static final int OWN_SEEDS = 50;

    /// Time after which one check hangs. Without a mutant it must end in half of it.
    private static final Duration HANG = Duration.ofMinutes(3);

    /// Mutants in these packages face the tests of all of them, and all scenarios of Raft.
    private static final List<String> RAFT_PACKAGES =
            List.of("raft", "session", "shard", "check", "core", "placement", "storage");

    private record Running(String check, long sinceNanos) {}

    private final Path result;
    private Consumer<String> onFailure = this::end;
    private volatile Running running = new Running("", System.nanoTime());

    private Attack(Path result) {
        this.result = result;
    }

    public static void main(String[] arguments) throws InterruptedException {
        Attack attack = new Attack(Path.of(arguments[0]));
        Thread checks = Thread.ofPlatform().stackSize(8 << 20).start(() -> attack.run(arguments));
        long limitNanos = HANG.toNanos() / (arguments[1].equals(SEARCH) ? 1 : 2);
        while (!checks.join(Duration.ofSeconds(1))) {
            Running now = attack.running;
            if (System.nanoTime() - now.sinceNanos() > limitNanos) {
                System.out.println(now.check() + " hangs at " + List.of(checks.getStackTrace()));
                attack.end(now.check());
            }
        }
        Runtime.getRuntime().halt(1);
    }

    private void run(String[] arguments) {
        try {
            if (arguments[1].equals(CONFIRM)) {
                Stream.of(arguments).skip(2).forEach(this::check);
            } else if (arguments[1].equals(REPLAY)) {
                replay(List.of(arguments).subList(2, arguments.length));
            } else {
                String scenario = arguments[4];
                check(arguments[2]);
                search(
                        Path.of(arguments[3]),
                        scenario,
                        Long.parseLong(arguments[5]),
                        Integer.parseInt(arguments[6]));
            }
            end("");
        } catch (OutOfMemoryError notReportedByJunit) {
            end(running.check());
        }
    }

    /// Runs known killers, first with their mutant and then without it, and marks the mutant's
    /// directory. Ends if one fails without it, since the mutant may have damaged this JVM.
    ///
    /// @param pairs the directory of a mutant, and its killer
    private void replay(List<String> pairs) {
        try {
            for (int at = 0; at < pairs.size(); at += 2) {
                Path home = Path.of(pairs.get(at));
                String killer = pairs.get(at + 1);
                long began = System.nanoTime();
                Files.createFile(home.resolve(TRIED));
                if (Redefinition.failsWith(home.resolve("classes"), () -> fails(killer))) {
                    check(killer);
                    Files.writeString(
                            home.resolve(KILLED), String.valueOf(System.nanoTime() - began));
                }
            }
        } catch (IOException | ClassNotFoundException | UnmodifiableClassException e) {
            throw new IllegalStateException(e);
        }
    }

    private boolean fails(String check) {
        List<String> failed = new ArrayList<>();
        onFailure = failed::add;
        check(check);
        onFailure = this::end;
        return !failed.isEmpty();
    }

    private synchronized void end(String failedCheck) {
        try {
            Files.writeString(result, failedCheck);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
        Runtime.getRuntime().halt(0);
    }

    /// Runs a check by its name, if it still exists.
    private void check(String name) {
        String[] words = name.split(" ");
        if (words[0].equals("sim")) {
            play(words[1], words[2]);
        } else if (words[0].equals("test") && isCompiled(words[1])) {
            PostDiscoveryFilter named =
                    test ->
                            FilterResult.includedIf(
                                    words.length < 3
                                            || (test.getSource().orElse(null)
                                                            instanceof MethodSource method
                                                    && method.getMethodName().equals(words[2])));
            test(words[1], named);
        }
    }

    private static boolean isCompiled(String test) {
        String file = "dev/quorate/" + test.replace('.', '/') + ".class";
        return ClassLoader.getSystemResource(file) != null;
    }

    private void search(Path mutated, String scenario, long firstSeed, int rounds) {
        if (rounds == 0) {
            return;
        }
        if (!scenario.isEmpty()) {
            simulate(List.of(scenario), firstSeed, rounds * OWN_SEEDS);
            return;
        }
        String type = nameOf(mutated);
        boolean isOfRaft = RAFT_PACKAGES.contains(topPackage(type));
        Predicate<String> near = isOfRaft ? RAFT_PACKAGES::contains : topPackage(type)::equals;
        List<String> tests = testsNear(type, near);
        tests.forEach(test -> test(test, TagFilter.excludeTags("full")));
        tests.forEach(test -> test(test, TagFilter.includeTags("full")));
        if (isOfRaft) {
            simulate(Stream.of(Scenario.values()).map(Scenario::label).toList(), firstSeed, rounds);
        }
        testsNear(type, near.negate()).forEach(test -> test(test, TagFilter.excludeTags("full")));
    }

    /// The test classes of some packages, in the order in which they are likely to cover a class.
    private static List<String> testsNear(String type, Predicate<String> packages) {
        String simple = type.substring(type.lastIndexOf('.') + 1);
        String ownPackage = type.substring(0, type.length() - simple.length());
        try (Stream<Path> files = Files.walk(TESTS)) {
            return files.map(Attack::nameOf)
                    .filter(test -> test.endsWith("Test") && packages.test(topPackage(test)))
                    .sorted(
                            Comparator.comparing((String test) -> !test.contains(simple))
                                    .thenComparing(test -> test.contains("Fuzz"))
                                    .thenComparing(test -> !test.startsWith(ownPackage))
                                    .thenComparing(test -> !read(sourceOf(test)).contains(simple))
                                    .thenComparing(Comparator.reverseOrder()))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// The name of a source's class, without `dev.quorate`.
    private static String nameOf(Path source) {
        return source.toString().replaceAll(".*/dev/quorate/|\\.java$", "").replace('/', '.');
    }

    private static String topPackage(String type) {
        return type.replaceFirst("^internal\\.", "").split("\\.")[0];
    }

    private static Path sourceOf(String test) {
        return TESTS.resolve(test.replace('.', '/') + ".java");
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void test(String type, Filter<?> filter) {
        CancellationToken rest = CancellationToken.create();
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(DiscoverySelectors.selectClass("dev.quorate." + type))
                                .filters(filter)
                                .forExecution()
                                .cancellationToken(rest)
                                .listeners(
                                        new TestExecutionListener() {
                                            @Override
                                            public void executionStarted(TestIdentifier test) {
                                                running =
                                                        new Running(name(test), System.nanoTime());
                                            }

                                            @Override
                                            public void executionFinished(
                                                    TestIdentifier test,
                                                    TestExecutionResult outcome) {
                                                if (outcome.getStatus()
                                                        == TestExecutionResult.Status.FAILED) {
                                                    outcome.getThrowable()
                                                            .ifPresent(Throwable::printStackTrace);
                                                    onFailure.accept(name(test));
                                                    rest.cancel();
                                                }
                                            }

                                            private String name(TestIdentifier test) {
                                                return test.getSource().orElse(null)
                                                                instanceof MethodSource method
                                                        ? "test "
                                                                + type
                                                                + " "
                                                                + method.getMethodName()
                                                        : "test " + type;
                                            }
                                        })
                                .build());
    }

    private void simulate(List<String> scenarios, long firstSeed, int seeds) {
        Stream.of("cluster-scenarios", "scenarios")
                .flatMap(module ->
                        read(ROOT.resolve("dev").resolve(module).resolve( "src/test/resources/regressions.txt")).lines())
                .map(line -> line.split(" +", 3))
                .filter(words -> scenarios.contains(words[0]))
                .forEach(words -> check("sim " + words[0] + " " + words[1]));
        for (long seed = firstSeed; seed < firstSeed + seeds; seed++) {
            for (String scenario : scenarios) {
                play(scenario, "0x%x@%d".formatted(seed, Variant.EDITION));
            }
        }
    }

    private void play(String label, String seed) {
        Scenario ofRaft = Scenario.named(label).orElse(null);
        Consumer<String> run =
                ofRaft == null ? StoreSimMain.scenario(label)::replay : ofRaft::replay;
        running = new Running("sim " + label + " " + seed, System.nanoTime());
        try {
            run.accept(seed);
        } catch (RuntimeException | Error violation) {
            violation.printStackTrace();
            onFailure.accept(running.check());
        }
    }
}
