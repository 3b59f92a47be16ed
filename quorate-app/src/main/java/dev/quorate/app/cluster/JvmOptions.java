package dev.quorate.app.cluster;

import dev.quorate.node.config.ConfigRefused;
import dev.quorate.node.config.QuorateConfig;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Chooses the heap, the collector and the JIT options of a JVM that runs `quorate`
/// (docs/adr/0059).
public final class JvmOptions {
    private static final long MIB = 1 << 20;
    private static final long COMMAND_HEAP = 1_024 * MIB;

    /// The serial collector costs the least CPU time, but a full collection stops the node for a
    /// time that grows with the heap.
    private static final long SERIAL_HEAP_MAX = 2_048 * MIB;

    private static final int SERIAL_PROCESSORS_MAX = 2;
    private static final long SERIAL_YOUNG_MAX = 256 * MIB;

    /// With a smaller heap, G1's own memory matters more than its shorter pauses.
    private static final long G1_HEAP_MIN = 1_024 * MIB;

    /// Huge pages save TLB misses, which cost most in virtual machines, and waste some memory.
    private static final long HUGE_PAGES_HEAP_MIN = 2_048 * MIB;

    private static final String HUGE_PAGES = "UseTransparentHugePages";

    /// With its default limits on inlining, the JIT takes almost twice the CPU time in the first
    /// minute of load, and the code is no faster.
    static final List<String> JIT =
            List.of("-XX:FreqInlineSize=60", "-XX:MaxInlineLevel=6", "-XX:InlineSmallCode=600");

    private static final String SERIAL = "-XX:+UseSerialGC";

    /// The goal for pauses is far below the election timeout.
    private static final List<String> G1 = List.of("-XX:+UseG1GC", "-XX:MaxGCPauseMillis=50");

    private static final Pattern COLLECTOR =
            Pattern.compile("-XX:\\+Use(Serial|Parallel|G1|Z|Shenandoah|Epsilon)GC");
    private static final Pattern HEAP =
            Pattern.compile("(?:-Xmx|-XX:MaxHeapSize=)(\\d{1,15})([kKmMgGtT]?)");

    private JvmOptions() {}

    /// Prints the options for the `quorate` script, which cannot read a node's settings.
    ///
    /// @param args `own` and `inherited` of [#of], then the arguments of `quorate`
    public static void main(String[] args) {
        List<String> arguments = List.of(args).subList(2, args.length);
        IO.println(String.join(" ", of(arguments, args[0], args[1])));
    }

    /// The options for a command, to be followed by the user's.
    ///
    /// @param arguments of `quorate`
    /// @param own the user's options on the command line
    /// @param inherited the options that Java takes from the environment; a heap size among them
    ///   has no effect, since the command line overrides it
    static List<String> of(List<String> arguments, String own, String inherited) {
        boolean hasCollector = COLLECTOR.matcher(own + " " + inherited).find();
        OptionalLong chosen = heapIn(own);
        if (arguments.isEmpty() || !arguments.getFirst().equals("start")) {
            return options(chosen, COMMAND_HEAP, hasCollector ? List.of() : List.of(SERIAL));
        }
        Path directory = directoryIn(arguments);
        HostMachine machine = HostMachine.of(directory);
        long heap = chosen.orElseGet(() -> MemoryPlan.of(request(directory), machine).heapBytes());
        List<String> options =
                options(chosen, heap, hasCollector ? List.of() : collector(heap, machine));
        if (heap >= HUGE_PAGES_HEAP_MIN
                && HostMachine.hasHugePages()
                && !inherited.contains(HUGE_PAGES)) {
            options.add("-XX:+" + HUGE_PAGES);
        }
        options.addAll(jitOptions(inherited));
        return options;
    }

    /// The options that the environment does not set. Other JVMs than HotSpot's server JVM lack
    /// them.
    private static List<String> jitOptions(String inherited) {
        String jvm = System.getProperty("java.vm.name", "");
        return JIT.stream()
                .filter(option ->
                        jvm.contains("Server VM")
                                && !inherited.contains(option.substring(0, option.indexOf('='))))
                .toList();
    }

    private static List<String> options(OptionalLong chosen, long heap, List<String> collector) {
        List<String> options = new ArrayList<>(collector);
        if (chosen.isEmpty()) {
            options.add("-Xmx" + heap / MIB + "m");
        }
        return options;
    }

    /// The collector of a node.
    static List<String> collector(long heapBytes, HostMachine machine) {
        boolean hasProcessors = machine.processors() / machine.nodes() > SERIAL_PROCESSORS_MAX;
        if (heapBytes > SERIAL_HEAP_MAX || (hasProcessors && heapBytes >= G1_HEAP_MIN)) {
            return G1;
        }
        // the JVM's default young generation is a third of the heap
        return heapBytes / 3 > SERIAL_YOUNG_MAX
                ? List.of(SERIAL, "-XX:MaxNewSize=" + SERIAL_YOUNG_MAX / MIB + "m")
                : List.of(SERIAL);
    }

    /// The last option among these that selects a collector; empty if there is none.
    static String collectorIn(String options) {
        return COLLECTOR.matcher(options).results().map(MatchResult::group).reduce("", (_, b) -> b);
    }

    private static OptionalLong heapIn(String options) {
        OptionalLong last = OptionalLong.empty();
        for (Matcher size = HEAP.matcher(options); size.find(); ) {
            String unit = size.group(2).toLowerCase(Locale.ROOT);
            int power = unit.isEmpty() ? 0 : 1 + "kmgt".indexOf(unit);
            last = OptionalLong.of(Long.parseLong(size.group(1)) << (10 * power));
        }
        return last;
    }

    /// The node itself reports invalid arguments and settings, so here they give the defaults.
    private static Path directoryIn(List<String> arguments) {
        String directory = "";
        for (int i = 1; i < arguments.size(); i++) {
            if (arguments.get(i - 1).equals("--dir")) {
                directory = arguments.get(i);
            } else if (arguments.get(i).startsWith("--dir=")) {
                directory = arguments.get(i).substring("--dir=".length());
            }
        }
        try {
            return Path.of(directory);
        } catch (InvalidPathException invalid) {
            return Path.of("");
        }
    }

    private static MemoryPlan.Request request(Path directory) {
        try {
            return MemoryPlan.Request.of(QuorateConfig.load(directory));
        } catch (ConfigRefused invalid) {
            return MemoryPlan.Request.DEFAULT;
        }
    }
}
