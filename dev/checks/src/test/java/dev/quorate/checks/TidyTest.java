package dev.quorate.checks;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.LineMap;
import com.sun.source.tree.MethodTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.TreeScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;

/// Checks the rules for source files that the compiler does not check.
class TidyTest {
    private static final int FILE_LINES_MAX = 800;
    private static final int METHOD_LINES_MAX = 70;
    private static final Path ROOT = ProjectFiles.ROOT;

    /// Split, so that this file does not contain them.
    private static final List<String> BANNED =
            List.of(
                    "FIX" + "ME",
                    "X" + "XX",
                    "TO" + "DO",
                    "print" + "StackTrace",
                    "System" + ".out",
                    "Thread" + ".sleep");

    /// Allowed in programs for the command line.
    private static final List<String> ALLOWED_IN_PROGRAMS =
            List.of("print" + "StackTrace", "System" + ".out");

    private static final List<String> BANNED_NAMES =
            List.of("Manager", "Helper", "Util", "Utils", "Impl", "Base");

    /// Words of an earlier version that only its authors understood, or that personify machines.
    private static final Pattern PRIVATE_WORDS =
            Pattern.compile(
                    "(?i)//.*\\b(whoever|nobody|somebody|anybody|is"
                            + " told|befalls|(?<!`)lives|door|desk|wish(es)?|at"
                            + " home|hindered|patience|rumours?)\\b");

    /// Immutable sets and maps have another order after every start of the JVM.
    private static final Pattern UNORDERED_LOOP =
            Pattern.compile("for \\(.* : (Set|Map)\\.(of|copyOf)\\(");

    /// Recognises one of Quorate's own requests by its prefix, or decodes it.
    private static final Pattern PREFIX_TEST =
            Pattern.compile(
                    "Of(Entry|Query)\\.find\\(|[!=]="
                        + " Prefixes\\.|\\b(SessionCommand|ShardChange|TransactionEntry|CheckEntry)(\\.|::)decode\\b|\"dev\\.quorate\\.\\w+/\\d");

    /// The two decoders, the codecs that they call, and those of kept rows that contain a step.
    private static final Pattern MAY_TEST_PREFIXES =
            Pattern.compile(
                    "(Prefixes|GroupEntry|GroupQuery|SessionCommand|ShardChange|TransactionEntry|ShardRow|LockRows|LoadParts)\\.java");

    /// The simulator's oracles keep their own numbers, so that they notice a feature with a wrong
    /// one.
    private static final Pattern MAY_COMPARE_VERSIONS =
            Pattern.compile("src/test|-sim/|scenarios/|Semantics\\.java");

    /// Operations whose rules differ between Linux, macOS and Windows.
    private static final Pattern SYSTEM_RULE =
            Pattern.compile(
                    "\\bFiles\\.(move|[gs]etPosixFilePermissions)\\(|asFileAttribute|supportedFileAttributeViews|getFD\\(|renameTo\\(|FileChannel\\.open\\(\\w+(,"
                        + " \\w*\\.?READ)?\\)");

    /// `SnapshotFile` opens a channel only to read.
    private static final Pattern MAY_USE_SYSTEM_RULES =
            Pattern.compile(
                    "(DurableFiles|SnapshotFile)\\.java|src/test|^(dev/quorate-(bench|peers)|examples|tools)/");

    /// Seeds that differ between two runs of the same sources. Only free ports may be random.
    private static final Pattern CHANGING_SEED =
            Pattern.compile(
                    "rev-[p]arse|(?<!Ports\\()new"
                        + " Random\\(\\)[;).,]|Random\\.current\\(\\);|shuffle\\(\\w+\\)|[sS]eed\\b.*System\\.(nano|current)");

    private static final Pattern VERSION_COMPARISON =
            Pattern.compile(" [<>]=? ClusterVersion\\.V\\d");

    private static final Pattern TYPE =
            Pattern.compile(
                    "^(?:public |final |abstract |sealed )*(?:class|record|enum|interface) (\\w+)");

    @Test
    void sourcesFollowTheRules() throws IOException {
        List<String> violations = new ArrayList<>();
        List<Path> files = javaFiles();
        for (Path file : files) {
            check(file, Files.readAllLines(file), violations);
        }
        assertThat(files).hasSizeGreaterThan(100);
        assertThat(violations).isEmpty();
    }

    /// Parses the sources without compiling them. A method is counted from its first annotation or
    /// modifier.
    @Test
    void methodsOfMainCodeAreShort() throws IOException {
        List<Path> main =
                javaFiles().stream()
                        .filter(file -> isMain(file))
                        .filter(file -> !file.endsWith("module-info.java"))
                        .toList();
        Map<String, Long> lengths = new TreeMap<>();
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        try (var files = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
            var sources = files.getJavaFileObjectsFromPaths(main);
            var task =
                    (JavacTask)
                            compiler.getTask(
                                    null, files, null, List.of("-proc:none"), null, sources);
            SourcePositions positions = Trees.instance(task).getSourcePositions();
            for (CompilationUnitTree unit : task.parse()) {
                measureMethods(unit, positions, lengths);
            }
        }
        assertThat(lengths).hasSizeGreaterThan(1000);
        lengths.values().removeIf(lines -> lines <= METHOD_LINES_MAX);
        assertThat(lengths).as("methods of more than %d lines", METHOD_LINES_MAX).isEmpty();
    }

    private static void measureMethods(
            CompilationUnitTree unit, SourcePositions positions, Map<String, Long> lengths) {
        new TreeScanner<Void, Void>() {
            @Override
            public Void visitMethod(MethodTree method, Void unused) {
                LineMap lines = unit.getLineMap();
                long first = lines.getLineNumber(positions.getStartPosition(unit, method));
                long last = lines.getLineNumber(positions.getEndPosition(unit, method));
                lengths.put(unit.getSourceFile().getName() + ":" + first, last - first + 1);
                return null;
            }
        }.scan(unit, null);
    }

    @Test
    void everyMainPackageHasPackageInfo() throws IOException {
        List<String> violations = new ArrayList<>();
        for (Path file : javaFiles()) {
            if (!isMain(file) || file.endsWith("module-info.java")) {
                continue;
            }
            Path packageInfo = file.resolveSibling("package-info.java");
            if (!Files.exists(packageInfo)) {
                violations.add(ROOT.relativize(file) + ": its package has no package-info.java");
            } else if (!Files.readString(packageInfo).contains("@NullMarked")) {
                violations.add(ROOT.relativize(packageInfo) + ": not @NullMarked");
            }
        }
        assertThat(violations.stream().distinct()).isEmpty();
    }

    @Test
    void everyClassNameExistsOnce() throws IOException {
        Map<String, Path> seen = new HashMap<>();
        List<String> violations = new ArrayList<>();
        for (Path file : javaFiles()) {
            String name = file.getFileName().toString();
            boolean isClass = isMain(file) && !name.contains("-info");
            Path other = isClass ? seen.put(name, file) : null;
            if (other != null) {
                violations.add(ROOT.relativize(file) + " and " + ROOT.relativize(other));
            }
        }
        assertThat(violations).isEmpty();
    }

    private static boolean isMain(Path file) {
        return ProjectFiles.nameOf(file).contains("/src/main/");
    }

    private static List<Path> javaFiles() throws IOException {
        return ProjectFiles.endingWith(".java");
    }

    private static void check(Path file, List<String> lines, List<String> violations) {
        String relative = ProjectFiles.nameOf(ROOT.relativize(file));
        if (lines.size() > FILE_LINES_MAX) {
            violations.add(relative + ": " + lines.size() + " lines, at most " + FILE_LINES_MAX);
        }
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            String where = relative + ":" + (i + 1) + ": ";
            for (String banned : BANNED) {
                boolean allowed =
                        (relative.startsWith("tools") || relative.startsWith("examples"))
                                && ALLOWED_IN_PROGRAMS.contains(banned);
                if (line.contains(banned) && !allowed) {
                    violations.add(where + "'" + banned + "' is not allowed");
                }
            }
            if (UNORDERED_LOOP.matcher(line).find()) {
                violations.add(where + "loops over an immutable set or map, whose order is random");
            }
            Matcher word = PRIVATE_WORDS.matcher(line);
            if (relative.contains("src/main") && word.find()) {
                violations.add(where + "'" + word.group(1) + "' is not a word of the field");
            }
            if (relative.contains("src/main")
                    && PREFIX_TEST.matcher(line).find()
                    && !MAY_TEST_PREFIXES.matcher(file.getFileName().toString()).matches()) {
                violations.add(
                        where + "tests a prefix; switch over GroupEntry or GroupQuery instead");
            }
            if (VERSION_COMPARISON.matcher(line).find()
                    && !MAY_COMPARE_VERSIONS.matcher(relative).find()) {
                violations.add(where + "compares cluster versions; ask for a ClusterFeature");
            }
            if (SYSTEM_RULE.matcher(line).find()
                    && !MAY_USE_SYSTEM_RULES.matcher(relative).find()) {
                violations.add(where + "depends on the rules of a file system; use DurableFiles");
            }
            if (relative.matches(".*src/test.*|testkit/.*|dev/(?!quorate-(bench|peers)).*")
                    && CHANGING_SEED.matcher(line).find()) {
                violations.add(where + "has another seed in each run; use the property test.seed");
            }
            Matcher type = TYPE.matcher(line);
            if (type.find() && BANNED_NAMES.stream().anyMatch(type.group(1)::endsWith)) {
                violations.add(where + "name without meaning: " + type.group(1));
            }
        }
    }
}
