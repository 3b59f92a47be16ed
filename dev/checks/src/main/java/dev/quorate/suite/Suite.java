package dev.quorate.suite;

import static java.util.Objects.requireNonNull;

import dev.quorate.suite.SuitePart.Load;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;

/// Plans a run, executes it and prints its summary. `tools/suite.sh` starts it in the repository's
/// root, after the build.
public final class Suite {
    private static final Path HOME = Path.of("target/suite");
    private static final int MUTANTS_PER_PART = 40;
    private static final int LOG_LINES = 80;
    private static final int FAILURE_LINES = 9;

    /// JUnit's lines that name a failed test, its exception and the place in the test.
    private static final Pattern FAILURE =
            Pattern.compile("^  JUnit Jupiter:|^    => |^ +dev\\.quorate\\.\\S+(Test|IT)\\.java:");

    /// The fresh seeds of `./build all`. The events of `one-configuration` are cheap, and some of
    /// its mutants need thousands of seeds.
    private static final List<String> SEARCHES =
            List.of("all --seeds 15 --events 300000", "one-configuration --events 3000000");

    private final Subjects subjects;
    private final SuiteScope scope;
    private final String code;
    private final String codeAndDocs;
    private final List<SuitePart> parts = new ArrayList<>();
    private final List<String> leftOut = new ArrayList<>();

    private Suite(Subjects subjects, SuiteScope scope, String code, String codeAndDocs) {
        this.subjects = subjects;
        this.scope = scope;
        this.code = code;
        this.codeAndDocs = codeAndDocs;
    }

    /// Takes the hash of the sources without the docs, that with them, and the arguments of
    /// `tools/suite.sh`.
    public static void main(String[] arguments)
            throws IOException, InterruptedException, ExecutionException {
        Subjects subjects = Subjects.read(Path.of(""));
        List<String> names = new ArrayList<>(List.of(arguments).subList(3, arguments.length));
        boolean acceptsOlder = names.remove("--failed");
        boolean hasMutants = !names.remove("--no-mutants");
        subjects.requireKnown(names);
        SuiteScope scope =
                switch (arguments[2]) {
                    case "all" -> new SuiteScope.All();
                    case "commit" -> new SuiteScope.Commit();
                    default -> new SuiteScope.OfSubjects(subjects, names, hasMutants);
                };
        Suite suite = new Suite(subjects, scope, arguments[0], arguments[1]);
        if (!(scope instanceof SuiteScope.OfSubjects)) {
            suite.addCommand("lints", Load.COMPUTES, List.of("./build", "check", "-T1"));
        }
        suite.addTests();
        suite.addMutants();
        PartQueue queue = new PartQueue(HOME, IO::println);
        Map<String, PartResult> results =
                queue.run(suite.parts, acceptsOlder, Runtime.getRuntime().availableProcessors());
        suite.summarize(results, queue);
        System.exit(
                !results.isEmpty() && results.values().stream().allMatch(PartResult::hasPassed)
                        ? 0
                        : 1);
    }

    private void addTests() throws IOException {
        int others = 0;
        // the modules that are built last have the longest tests, which should not start last
        for (BuiltModule module : BuiltModule.readAll(HOME.resolve("poms.xml")).reversed()) {
            List<TaggedClass> classes = module.discover();
            for (var quick :
                    classes.stream()
                            .filter(type -> type.hasQuickTests() && scope.hasQuickTests(type))
                            .collect(
                                    Collectors.groupingBy(
                                            this::quickPartOf, TreeMap::new, Collectors.toList()))
                            .entrySet()) {
                parts.add(
                        module.quickTests(
                                quick.getKey(),
                                quick.getValue(),
                                inputsOf(quick.getValue().getFirst())));
            }
            for (TaggedClass type : classes.stream().filter(TaggedClass::hasSlowTests).toList()) {
                if (!type.isOf(subjects, subjects.names())) {
                    throw new IOException(
                            type.name() + " has slow tests: add it to tools/subjects.txt");
                }
                SuitePart part = module.slowTests(type, inputsOf(type));
                if (scope.hasSlowTests(type)) {
                    missingFor(type)
                            .ifPresentOrElse(
                                    need -> leftOut.add(part.name() + ", which needs " + need),
                                    () -> parts.add(part));
                } else {
                    others++;
                }
            }
            if (scope instanceof SuiteScope.All && module.name().equals("scenarios")) {
                addSearches(module);
            }
        }
        if (others > 0) {
            leftOut.add(others + " slow test classes, which ./build subject and ./build all run");
        }
    }

    private String quickPartOf(TaggedClass type) {
        return "first-tier"
                + (type.isIntegrationTest() ? "-processes" : "")
                + (type.readsDocs(subjects) ? "-docs" : "");
    }

    private BuiltModule.Inputs inputsOf(TaggedClass type) {
        return new BuiltModule.Inputs(
                type.readsDocs(subjects) ? codeAndDocs : code,
                scope instanceof SuiteScope.All
                        ? List.of("-Dtest.seed=" + freshSeed(), "-Dfuzz.seconds=1")
                        : List.of());
    }

    /// Follows from the sources, so that an interrupted run resumes with the same seeds.
    private long freshSeed() {
        return Long.parseLong(code, 0, 12, 16);
    }

    private void addSearches(BuiltModule scenarios) throws IOException {
        for (String search : SEARCHES) {
            List<String> command = scenarios.java("dev.quorate.internal.kvsim.StoreSimMain");
            command.add(
                    command.indexOf("-cp"),
                    "-Xmx" + Runtime.getRuntime().availableProcessors() + "g");
            command.addAll(
                    List.of(
                            ("--keep-going --seed " + freshSeed() + " --scenario " + search)
                                    .split(" ")));
            addCommand("seeds." + search.substring(0, search.indexOf(' ')), Load.ALONE, command);
        }
    }

    /// What a tag `needs:root` or `needs:VARIABLE` asks for, and this machine lacks.
    private static Optional<String> missingFor(TaggedClass type) {
        return type.tags().stream()
                .filter(tag -> tag.startsWith("needs:"))
                .map(tag -> tag.substring("needs:".length()))
                .filter(need ->
                        need.equals("root")
                                ? !need.equals(System.getProperty("user.name"))
                                : System.getenv().getOrDefault(need, "").isEmpty())
                .findFirst();
    }

    private void addMutants() throws IOException {
        List<ListedMutant> all = ListedMutant.readAll(Path.of("tools/mutants"));
        List<ListedMutant> chosen = all.stream().filter(scope::has).toList();
        if (scope instanceof SuiteScope.Commit) {
            addCommand("mutants.fit", Load.COMPUTES, List.of("tools/mutants.sh", "--fit", "text"));
            leftOut.add(all.size() + " mutants, of which only the texts were found in the sources");
        }
        chosen.stream()
                .sorted(Comparator.comparing(ListedMutant::module))
                .map(ListedMutant::name)
                .gather(Gatherers.windowFixed(MUTANTS_PER_PART))
                .forEach(names ->
                        addCommand(
                                "mutants.from-" + names.getFirst(),
                                Load.COMPUTES,
                                List.of(
                                        "tools/mutants.sh",
                                        "--jobs",
                                        "1",
                                        "--named",
                                        String.join(",", names))));
    }

    private void addCommand(String name, Load load, List<String> command) {
        parts.add(new SuitePart(name, Path.of("").toAbsolutePath(), command, load, code, false));
    }

    private static List<String> lines(Path log) throws IOException {
        return new String(Files.readAllBytes(log), StandardCharsets.UTF_8).lines().toList();
    }

    private void summarize(Map<String, PartResult> results, PartQueue queue) throws IOException {
        List<String> failed =
                results.entrySet().stream()
                        .filter(one -> !one.getValue().hasPassed())
                        .map(Map.Entry::getKey)
                        .toList();
        for (String name : failed) {
            List<String> lines = lines(queue.log(name));
            IO.println("\nThe end of " + queue.log(name) + ":");
            lines.stream().skip(Math.max(0, lines.size() - LOG_LINES)).forEach(IO::println);
        }
        Map<String, Long> seconds = new TreeMap<>();
        results.forEach((name, result) ->
                seconds.merge(name.split("\\.", 2)[0], result.seconds(), Long::sum));
        IO.println("\nTimes of the parts, which ran side by side:");
        seconds.forEach((name, sum) -> IO.println("%6d s  %s".formatted(sum, name)));
        long older =
                parts.stream()
                        .filter(part ->
                                !requireNonNull(results.get(part.name()))
                                        .sources()
                                        .equals(part.sources()))
                        .count();
        if (older > 0) {
            leftOut.add(older + " parts, which have passed on earlier sources");
        }
        leftOut.forEach(what -> IO.println("left out: " + what));
        for (String name : failed) {
            IO.println("FAILED: " + name);
            // repeated here, because readers of a long output often see only its end
            lines(queue.log(name)).stream()
                    .filter(line -> FAILURE.matcher(line).find())
                    .limit(FAILURE_LINES)
                    .forEach(IO::println);
        }
        IO.println(
                "%d passed, %d failed, %d skipped"
                        .formatted(
                                results.values().stream().mapToLong(PartResult::passed).sum(),
                                results.values().stream().mapToLong(PartResult::failed).sum(),
                                results.values().stream().mapToLong(PartResult::skipped).sum()));
    }
}
