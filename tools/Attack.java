import dev.quorate.kvsim.StoreSimMain;
import dev.quorate.sim.Scenario;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongConsumer;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.ClassNameFilter;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/// What `Mutants` starts in a process of its own: the tests of a module, the nearest first, then
/// the simulator, until something fails.
final class Attack {
    static final String KILLED = "KILLED ";
    static final String SURVIVED = "SURVIVED";

    /// Begins the name of a scenario of the store, where that of a package may stand.
    static final String STORE = "sim-";

    /// Seeds of the store for each round: some of its bugs need hundreds.
    private static final int STORE_SEEDS = 50;

    static final String HANGS = "HANGS";
    static final String STOP_AT_FIRST = "stop";
    static final String REPORT_ALL = "report";

    /// Packages with tests worth running for every change, per module.
    private static final Map<String, List<String>> PACKAGES =
            Map.of(
                    "quorate-core",
                            List.of("raft", "session", "shard", "check", "core", "placement"),
                    "quorate-storage", List.of("storage"));

    private final boolean stopAtFirst;
    private final Set<String> skipped;

    private Attack(boolean stopAtFirst, Set<String> skipped) {
        this.stopAtFirst = stopAtFirst;
        this.skipped = skipped;
    }

    public static void main(String[] arguments) throws IOException {
        String module = arguments[0];
        String first = arguments[1];
        long firstSeed = Long.parseLong(arguments[2]);
        int rounds = Integer.parseInt(arguments[3]);
        Attack attack =
                new Attack(
                        arguments[4].equals(STOP_AT_FIRST),
                        new HashSet<>(Files.readAllLines(Path.of(arguments[5]))));
        if (first.startsWith(STORE)) {
            attack.simulateOne(
                    first.substring(STORE.length()),
                    firstSeed,
                    attack.stopAtFirst ? rounds * STORE_SEEDS : rounds);
        } else {
            attack.test(first);
        }
        if (isOfRaft(module, first)) {
            PACKAGES.get(module).stream().filter(name -> !name.equals(first)).forEach(attack::test);
            attack.simulate(firstSeed, rounds);
        }
        System.out.println(SURVIVED);
        Runtime.getRuntime().halt(0);
    }

    /// Whether changes in a package are also attacked by the tests around it, and by all scenarios
    /// of Raft.
    static boolean isOfRaft(String module, String packageName) {
        return PACKAGES.containsKey(module)
                && (packageName.equals("none") || PACKAGES.get(module).contains(packageName));
    }

    private void killed(String killer) {
        if (skipped.contains(killer)) {
            return;
        }
        System.out.println(KILLED + killer);
        System.out.flush();
        if (stopAtFirst) {
            Runtime.getRuntime().halt(1);
        }
    }

    private void test(String packageName) {
        Launcher launcher = LauncherFactory.create();
        launcher.execute(
                LauncherDiscoveryRequestBuilder.request()
                        .selectors(DiscoverySelectors.selectPackage("dev.quorate." + packageName))
                        .filters(ClassNameFilter.includeClassNamePatterns(".*Test"))
                        .build(),
                new TestExecutionListener() {
                    @Override
                    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
                        if (result.getStatus() == TestExecutionResult.Status.FAILED) {
                            result.getThrowable().ifPresent(Throwable::printStackTrace);
                            killed(name(test));
                        }
                    }
                });
    }

    private static String name(TestIdentifier test) {
        return switch (test.getSource().orElse(null)) {
            case MethodSource method ->
                    simple(method.getClassName()) + "." + method.getMethodName();
            case ClassSource of -> simple(of.getClassName());
            case null, default -> test.getDisplayName();
        };
    }

    private static String simple(String className) {
        return className.substring(className.lastIndexOf('.') + 1);
    }

    private void simulate(long firstSeed, int rounds) throws IOException {
        Path kept = Path.of("../quorate-sim/src/test/resources/regressions.txt");
        for (String line : Files.readAllLines(kept)) {
            if (!line.isBlank() && !line.startsWith("#")) {
                String[] words = line.split(" +", 3);
                long seed = Long.parseUnsignedLong(words[1].substring(2), 16);
                play(Scenario.named(words[0]).orElseThrow(), seed);
            }
        }
        for (long seed = firstSeed; seed < firstSeed + rounds; seed++) {
            for (Scenario scenario : Scenario.values()) {
                play(scenario, seed);
            }
        }
    }

    private void simulateOne(String label, long firstSeed, int seeds) throws IOException {
        Scenario ofRaft = Scenario.named(label).orElse(null);
        LongConsumer run = ofRaft == null ? StoreSimMain.scenario(label)::run : ofRaft::run;
        String module = ofRaft == null ? "quorate-kv-sim" : "quorate-sim";
        for (String line :
                Files.readAllLines(Path.of("..", module, "src/test/resources/regressions.txt"))) {
            String[] words = line.split(" +", 3);
            if (words[0].equals(label)) {
                play(label, run, Long.decode(words[1]));
            }
        }
        for (long seed = firstSeed; seed < firstSeed + seeds; seed++) {
            play(label, run, seed);
        }
    }

    private void play(Scenario scenario, long seed) {
        play(scenario.label(), scenario::run, seed);
    }

    private void play(String label, LongConsumer run, long seed) {
        String name = "sim " + label + " 0x" + Long.toHexString(seed);
        if (skipped.contains(name)) {
            return;
        }
        try {
            run.accept(seed);
        } catch (RuntimeException | Error violation) {
            violation.printStackTrace();
            killed(name);
        }
    }
}
