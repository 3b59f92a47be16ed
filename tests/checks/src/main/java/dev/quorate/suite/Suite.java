package dev.quorate.suite;

import dev.quorate.suite.SuitePart.Load;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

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

    private final SuiteScope scope;
    private final List<SuitePart> parts = new ArrayList<>();
    private final List<String> leftOut = new ArrayList<>();

    private Suite(SuiteScope scope) {
        this.scope = scope;
    }

    /// Takes `SOURCES same|any all|commit NUMBER|changed FILE...`. The second word says on which
    /// sources an earlier pass counts.
    public static void main(String[] arguments)
            throws IOException, InterruptedException, ExecutionException {
        String sources = arguments[0];
        Suite suite =
                new Suite(
                        switch (arguments[2]) {
                            case "all" -> new SuiteScope.All();
                            case "commit" -> new SuiteScope.Commit(Integer.parseInt(arguments[3]));
                            case "changed" ->
                                    new SuiteScope.Changed(Stream.of(arguments).skip(3).toList());
                            default ->
                                    throw new IllegalArgumentException(
                                            "unknown scope " + arguments[2]);
                        });
        suite.addTests();
        suite.addCommand("lints", "./build", "check", "-T1");
        suite.addMutants();
        PartQueue queue = new PartQueue(HOME, sources, IO::println);
        Map<String, PartResult> results =
                queue.run(
                        suite.parts,
                        earlier -> arguments[1].equals("any") || earlier.equals(sources),
                        Runtime.getRuntime().availableProcessors());
        suite.summarize(results, queue, sources);
        System.exit(results.values().stream().allMatch(PartResult::hasPassed) ? 0 : 1);
    }

    private void addTests() throws IOException {
        Map<TaggedClass, SuitePart> slow = new LinkedHashMap<>();
        // the modules that are built last have the longest tests, which should not start last
        for (BuiltModule module : BuiltModule.readAll(HOME.resolve("poms.xml")).reversed()) {
            List<TaggedClass> classes = module.discover();
            for (List<TaggedClass> quick :
                    classes.stream()
                            .filter(type ->
                                    type.hasQuickTests() && scope.hasQuickTests(type.module()))
                            .collect(Collectors.groupingBy(TaggedClass::isIntegrationTest))
                            .values()) {
                parts.add(module.quickTests(quick));
            }
            for (TaggedClass type : classes) {
                if (type.hasSlowTests()) {
                    slow.put(type, module.slowTests(type));
                }
            }
        }
        List<TaggedClass> chosen = scope.slowTests(List.copyOf(slow.keySet()));
        slow.forEach((type, part) -> {
            if (chosen.contains(type)) {
                missingFor(type)
                        .ifPresentOrElse(
                                need -> leftOut.add(part.name() + ", which needs " + need),
                                () -> parts.add(part));
            }
        });
        if (chosen.size() < slow.size()) {
            leftOut.add(slow.size() - chosen.size() + " slow test classes, which ./build all runs");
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
        List<ListedMutant> chosen = scope.mutants(all);
        if (chosen.size() < all.size()) {
            addCommand("mutants.compile", "tools/mutants.sh", "--fit", "only");
            leftOut.add(all.size() - chosen.size() + " mutants, which were only compiled");
        }
        chosen.stream()
                .sorted(Comparator.comparing(ListedMutant::module))
                .map(ListedMutant::name)
                .gather(Gatherers.windowFixed(MUTANTS_PER_PART))
                .forEach(names ->
                        addCommand(
                                "mutants.from-" + names.getFirst(),
                                "tools/mutants.sh",
                                "--jobs",
                                "1",
                                "--named",
                                String.join(",", names)));
    }

    private void addCommand(String name, String... command) {
        parts.add(
                new SuitePart(
                        name,
                        Path.of("").toAbsolutePath(),
                        List.of(command),
                        Load.COMPUTES,
                        false));
    }

    private static List<String> lines(Path log) throws IOException {
        return new String(Files.readAllBytes(log), StandardCharsets.UTF_8).lines().toList();
    }

    private void summarize(Map<String, PartResult> results, PartQueue queue, String sources)
            throws IOException {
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
                results.values().stream().filter(one -> !one.sources().equals(sources)).count();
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
