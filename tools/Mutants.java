import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.StandardLocation;
import javax.tools.ToolProvider;

/// Mutation testing: applies each [Mutant] to a copy of its source, and searches for a test or seed
/// that fails with it and passes without it. If there is none, the mutant has *survived*.
///
/// Run by `./build mutants` in the repository's root.
final class Mutants {
    private static final int SOFTWARE_ERROR = 70;

    /// Several processes may run side by side.
    private static final Path WORK =
            Path.of("target/mutants", "run-" + ProcessHandle.current().pid()).toAbsolutePath();

    /// The check that has last killed each mutant. It is tried first, which saves the search.
    private static final String TEST_CLASSES = "target/test-classes";

    /// The module with the tests of another one: rows and the listener are tested by commands of Redis.
    private static final Map<String, String> TESTED_IN =
            Map.of(
                    "state/quorate-rows", "access/quorate-kv",
                    "access/quorate-listener", "access/quorate-kv",
                    "cluster/quorate-messages", "access/quorate-client",
                    "testkit/quorate-sim", "dev/cluster-scenarios",
                    "testkit/quorate-kv-sim", "dev/scenarios");

    private static final List<String> FURTHER_TESTS =
            List.of(
                    "cluster/quorate-core",
                    "cluster/quorate-services",
                    "cluster/quorate-json",
                    "cluster/quorate-node",
                    "state/quorate-backup",
                    "state/quorate-entities",
                    "state/quorate-indexes",
                    "access/quorate-admin",
                    "dev/cluster-scenarios",
                    "dev/scenarios",
                    "dev/types");

    private static final Path KILLERS = Path.of("tools/mutant-killers.txt");

    /// In CI only the recorded killer is tried, because a search can take an hour.
    private static final boolean IS_CI = System.getenv("CI") != null;

    /// What was asked for on the command line.
    ///
    /// @param isChosen whether the mutant of a name is tried
    /// @param rounds seeds that every scenario of the simulator plays
    /// @param jobs mutants that run at once
    private record Options(
            Predicate<String> isChosen,
            long firstSeed,
            int rounds,
            int jobs,
            String fit,
            boolean savesKillers) {
        static Options parse(String[] arguments) {
            Map<String, String> given = new TreeMap<>();
            for (int at = 0; at + 1 < arguments.length; at += 2) {
                given.put(arguments[at], arguments[at + 1]);
            }
            List<String> parts = List.of(given.getOrDefault("--only", "").split(","));
            List<String> known =
                    List.of(
                            "--only",
                            "--named",
                            "--seed",
                            "--seeds",
                            "--jobs",
                            "--fit",
                            "--killers");
            if (!known.containsAll(given.keySet()) || arguments.length % 2 != 0) {
                throw new IllegalArgumentException(
                        "usage: ./build mutants [--only PART_OF_NAME,...] [--named NAME,...]"
                            + " [--seeds ROUNDS] [--seed FIRST] [--jobs N] [--fit only|text] [--killers"
                            + " save]");
            }
            return new Options(
                    given.containsKey("--named")
                            ? List.of(given.get("--named").split(","))::contains
                            : name -> parts.stream().anyMatch(name::contains),
                    Long.parseLong(given.getOrDefault("--seed", "1")),
                    Integer.parseInt(given.getOrDefault("--seeds", "30")),
                    Integer.parseInt(given.getOrDefault("--jobs", "2")),
                    given.getOrDefault("--fit", ""),
                    given.containsKey("--killers"));
        }
    }

    private final Options options;
    private final Map<String, String> killers = new ConcurrentSkipListMap<>();

    private Mutants(Options options) {
        this.options = options;
    }

    /// Exits with 0 only if the chosen mutants compile and are killed.
    public static void main(String[] arguments) throws Exception {
        System.exit(new Mutants(Options.parse(arguments)).run());
    }

    private int run() throws Exception {
        List<Mutant> all = Mutant.readAll(Path.of("tools/mutants"));
        for (String line : Files.readAllLines(KILLERS)) {
            String[] words = line.split(" ", 2);
            killers.put(words[0], words[1]);
        }
        killers.keySet().retainAll(all.stream().map(Mutant::name).toList());
        all.removeIf(mutant -> !options.isChosen().test(mutant.name()));
        if (!compile(all, /* isTextEnough= */ options.fit().equals("text"))) {
            return SOFTWARE_ERROR;
        }
        if (!options.fit().isEmpty()) {
            return 0;
        }
        failuresOf(
                all.stream()
                        .filter(one -> !killerOf(one).isEmpty())
                        .collect(Collectors.groupingBy(Mutant::module))
                        .values()
                        .stream()
                        .<Callable<Boolean>>map(mutants -> () -> replay(mutants))
                        .toList());
        List<Mutant> rest = all.stream().filter(one -> !has(one, Attack.KILLED)).toList();
        int survivors =
                failuresOf(rest.stream().<Callable<Boolean>>map(one -> () -> kill(one)).toList());
        int unconfirmed =
                failuresOf(
                        rest.stream()
                                .map(Mutant::module)
                                .distinct()
                                .<Callable<Boolean>>map(module -> () -> confirm(module, rest))
                                .toList());
        System.out.printf("%d mutants killed, %d survived%n", all.size() - survivors, survivors);
        return survivors + unconfirmed == 0 && !all.isEmpty() ? 0 : 1;
    }

    /// Whether every mutant applies to today's sources, and compiles.
    private static boolean compile(List<Mutant> all, boolean isTextEnough) throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        List<String> flags = List.of("-nowarn", "-proc:none", "-parameters");
        int misfits = 0;
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null)) {
            for (Mutant mutant : all) {
                Path classes = Files.createDirectories(WORK.resolve(mutant.name(), "classes"));
                Path source = classes.resolveSibling(mutant.file().getFileName());
                files.setLocationFromPaths(StandardLocation.CLASS_OUTPUT, List.of(classes));
                try {
                    Files.writeString(source, mutant.source());
                    if (!isTextEnough && !compiler.getTask(
                                    null,
                                    files,
                                    null,
                                    flags,
                                    null,
                                    files.getJavaFileObjects(source))
                            .call()) {
                        throw new IllegalStateException(mutant.name() + " does not compile");
                    }
                } catch (IllegalStateException misfit) {
                    misfits++;
                    System.out.println(misfit.getMessage());
                }
            }
        }
        System.out.printf("%d mutants, %d do not fit the sources%n", all.size(), misfits);
        return misfits == 0;
    }

    private int failuresOf(List<Callable<Boolean>> tasks) throws Exception {
        int failures = 0;
        try (ExecutorService pool = Executors.newFixedThreadPool(options.jobs())) {
            for (Future<Boolean> task : pool.invokeAll(tasks)) {
                failures += task.get() ? 0 : 1;
            }
        }
        return failures;
    }

    /// The recorded killer, unless the mutant demands another scenario; empty for none.
    private String killerOf(Mutant mutant) {
        String killer = killers.getOrDefault(mutant.name(), "");
        return mutant.scenario().isEmpty() || killer.startsWith("sim " + mutant.scenario() + " ")
                ? killer
                : "";
    }

    private static boolean has(Mutant mutant, String mark) {
        return Files.exists(WORK.resolve(mutant.name(), mark));
    }

    /// Tries the recorded killers of a module's mutants in a shared JVM. The mutants that are left
    /// get a JVM of their own.
    private boolean replay(List<Mutant> mutants) throws Exception {
        for (Mutant next : mutants) {
            if (!has(next, Attack.TRIED)) {
                List<String> arguments = new ArrayList<>(List.of(Attack.REPLAY));
                mutants.stream()
                        .filter(one -> !has(one, Attack.TRIED))
                        .forEach(one ->
                                arguments.addAll(
                                        List.of(
                                                WORK.resolve(one.name()).toString(),
                                                killerOf(one))));
                try {
                    attack("shared-from-" + next.name(), next.module(), arguments);
                } catch (IllegalStateException crashed) {
                    // an earlier mutant may be the cause
                    System.out.println(crashed.getMessage());
                }
            }
            if (has(next, Attack.KILLED)) {
                print(
                        next,
                        Long.parseLong(Files.readString(WORK.resolve(next.name(), Attack.KILLED))),
                        killerOf(next));
            }
        }
        return true;
    }

    private boolean kill(Mutant mutant) throws Exception {
        long began = System.nanoTime();
        String killer =
                attack(
                        mutant.name(),
                        mutant.module(),
                        List.of(
                                Attack.SEARCH,
                                killerOf(mutant),
                                mutant.file().toString(),
                                mutant.scenario(),
                                String.valueOf(options.firstSeed()),
                                String.valueOf(IS_CI ? 0 : options.rounds())));
        print(mutant, System.nanoTime() - began, killer);
        remember(mutant, killer);
        return !killer.isEmpty();
    }

    private static void print(Mutant mutant, long nanos, String killer) {
        System.out.printf(
                "%-45s %5.1f s %s%n",
                mutant.name(),
                nanos / 1e9,
                killer.isEmpty() ? survival(mutant) : "killed by " + killer);
    }

    private static String survival(Mutant mutant) {
        return IS_CI
                ? "SURVIVED its recorded killer; search for another: ./build mutants --named %s --killers save".formatted(mutant.name())
                : "SURVIVED: " + mutant.description();
    }

    private synchronized void remember(Mutant mutant, String killer) throws IOException {
        killers.compute(mutant.name(), (_, _) -> killer.isEmpty() ? null : killer);
        if (options.savesKillers()) {
            Files.write(
                    KILLERS,
                    killers.entrySet().stream()
                            .map(one -> one.getKey() + " " + one.getValue())
                            .toList());
        }
    }

    /// Runs the killers of a module on the unchanged sources: a check that fails or hangs there,
    /// too, proves nothing.
    private boolean confirm(String module, List<Mutant> mutants) throws Exception {
        List<String> arguments = new ArrayList<>(List.of(Attack.CONFIRM));
        mutants.stream()
                .filter(mutant ->
                        mutant.module().equals(module) && killers.containsKey(mutant.name()))
                .map(mutant -> killers.get(mutant.name()))
                .distinct()
                .forEach(arguments::add);
        String failed = attack("unchanged-" + module, module, arguments);
        if (!failed.isEmpty()) {
            System.out.println("FAILS OR HANGS WITHOUT A MUTANT: " + failed);
        }
        return failed.isEmpty();
    }

    /// Runs [Attack] in a process of its own, in the module's directory.
    ///
    /// @return the check that has failed; empty for none
    private static String attack(String name, String module, List<String> arguments)
            throws Exception {
        Path home = WORK.resolve(name);
        Path tested = Path.of(TESTED_IN.getOrDefault(module, module));
        List<Path> entries = new ArrayList<>(List.of(home.resolve("classes"), tested.resolve(TEST_CLASSES)));
        // tests of other modules can only be recorded as killers
        Stream.concat(Stream.of(module), FURTHER_TESTS.stream())
                .forEach(other -> entries.add(Path.of(other, TEST_CLASSES)));
        String libraries = System.getProperty("java.class.path");
        if (module.matches(".*-(json|node)")) {
            // the changes of classes need compilers
            libraries += ":" + Files.readString(Path.of("dev/types/target/test.classpath")).strip();
        }
        Stream.of(libraries.split(":")).map(Path::of).forEach(entries::add);
        String classPath = SourceTree.join(entries.stream().map(Path::toAbsolutePath));
        List<String> command =
                new ArrayList<>(
                        List.of(
                                Path.of(System.getProperty("java.home"), "bin/java").toString(),
                                "-Xmx1g",
                                "-XX:+UseSerialGC",
                                "-XX:TieredStopAtLevel=1",
                                "-XX:ReservedCodeCacheSize=128m",
                                "-Dquorate.root=" + Path.of("").toAbsolutePath(),
                                "-XX:ErrorFile=" + home.resolve("crash.log"),
                                "-Djava.io.tmpdir=" + Files.createDirectories(home.resolve("tmp")),
                                "-Djava.library.path=" + Path.of("quorate-app/target/native").toAbsolutePath(),
                                "-cp",
                                classPath,
                                "Attack",
                                home.resolve("result").toString()));
        if (arguments.getFirst().equals(Attack.REPLAY)) {
            command.add(1, "-javaagent:" + WORK.resolveSibling("agent.jar"));
        }
        command.addAll(arguments);
        Path output = home.resolve("output");
        ProcessBuilder process =
                new ProcessBuilder(command)
                        .directory(tested.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile());
        process.environment().put("LC_ALL", "C.UTF-8");
        if (process.start().waitFor() != 0) {
            throw new IllegalStateException(name + ": the checks could not run, see " + output);
        }
        return Files.readString(home.resolve("result"));
    }
}
