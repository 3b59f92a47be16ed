package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import dev.quorate.client.QuorateClient;
import dev.quorate.indexes.EntityTable;
import dev.quorate.kvsim.EntitySimulation;
import dev.quorate.metadata.MetadataApplier;
import dev.quorate.sim.ServiceSimulation;
import dev.quorate.tables.relation.Relation;
import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.model.AccessModifier;
import japicmp.model.JApiBehavior;
import japicmp.model.JApiChangeStatus;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibility;
import japicmp.model.JApiHasAccessModifier;
import japicmp.model.JApiMethod;
import japicmp.model.JApiParameter;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringWriter;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.StandardLocation;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A program that follows the manual of the latest release, and uses nothing deprecated, compiles
/// and runs with the current build.
///
/// The manual's code is that of the examples. Beyond that, its classes in the packages of the API
/// are unchanged, except for its [InternalParts], those that are internal now, and the changes that
/// `released/api-changes.txt` lists.
@Tag("full")
@Tag("always")
class ReleasedApiIT {
    private static final Pattern CLASS_NAME =
            Pattern.compile("dev\\.quorate\\.[a-z0-9.]+([A-Z][\\w$]*)");

    @TempDir private Path directory;

    private FileSystem sources;
    private InternalParts internal;

    /// The classes of this build: those of the API by their full names, and the internal ones
    /// without their packages.
    private final Set<String> current = new HashSet<>();

    private final Set<String> moved = new HashSet<>();

    @BeforeEach
    void openSources() throws IOException {
        sources = FileSystems.newFileSystem(ReleasedProgram.latest().sources());
    }

    @AfterEach
    void closeSources() throws IOException {
        sources.close();
    }

    private List<Path> sourcesIn(String directories) throws IOException {
        try (Stream<Path> files = Files.walk(sources.getPath("/"))) {
            return files.filter(
                            file -> file.toString().matches(directories + "/java/dev/.*\\.java"))
                    .toList();
        }
    }

    @Test
    void theApiHasOnlyTheListedChanges() throws Exception {
        internal = new InternalParts(sourcesIn("/quorate-[^/]*/src/main"));
        List<String> promised = promised();
        SortedSet<String> changes = new TreeSet<>(foundByJapicmp(promised));
        changes.addAll(changedShapes(promised));

        try (InputStream list = getClass().getResourceAsStream("/released/api-changes.txt")) {
            assertThat(
                            changes.stream()
                                    .filter(change -> !namesMovedClass(change))
                                    .map(change -> change.substring("dev.quorate.".length())))
                    .containsExactlyInAnyOrderElementsOf(
                            new String(list.readAllBytes(), StandardCharsets.UTF_8)
                                    .lines()
                                    .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                                    .toList());
        }
    }

    private List<String> foundByJapicmp(List<String> promised) throws Exception {
        ReleasedProgram release = ReleasedProgram.latest();
        JarArchiveComparatorOptions options = new JarArchiveComparatorOptions();
        options.setAccessModifier(AccessModifier.PROTECTED);
        options.setNoAnnotations(true);
        // an optional dependency of the client, which the program does not have
        options.getIgnoreMissingClasses()
                .setIgnoreMissingClassRegularExpression(
                        List.of(Pattern.compile("tools\\.jackson\\..*")));
        options.setClassPathMode(JarArchiveComparatorOptions.ClassPathMode.TWO_SEPARATE_CLASSPATHS);
        options.setOldClassPath(release.classPath().stream().map(Path::toString).toList());
        options.setNewClassPath(currentJars().stream().map(Path::toString).toList());

        List<JApiClass> compared =
                new JarArchiveComparator(options)
                                .compare(
                                        List.of(archive(release.jar())),
                                        currentJars().stream()
                                                .filter(ReleasedProgram::isOwn)
                                                .map(ReleasedApiIT::archive)
                                                .toList())
                                .stream()
                                .filter(type -> promised.contains(type.getFullyQualifiedName()))
                                .toList();

        assertThat(compared).hasSameSizeAs(promised);
        return compared.stream().flatMap(this::breaks).toList();
    }

    /// japicmp accepts changes that break record patterns and exhaustive switches.
    private List<String> changedShapes(List<String> promised) throws Exception {
        ReleasedProgram release = ReleasedProgram.latest();
        List<URL> jars = new ArrayList<>();
        for (Path jar : release.classPath()) {
            jars.add(jar.toUri().toURL());
        }
        List<String> changes = new ArrayList<>();
        try (URLClassLoader released =
                new URLClassLoader(
                        jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            for (String name : promised) {
                List<String> shape = shape(released.loadClass(name));
                try {
                    List<String> present = shape(getClass().getClassLoader().loadClass(name));
                    shape.stream()
                            .filter(part -> !present.contains(part))
                            .forEach(part ->
                                    changes.add(
                                            name
                                                    + ": other "
                                                    + part.substring(0, part.indexOf(" ["))));
                } catch (ClassNotFoundException _) {
                    changes.add(name + ": CLASS_REMOVED");
                }
            }
        }
        return changes;
    }

    @Test
    void releasedExamplesCompile() throws Exception {
        JavaCompiler javac = ToolProvider.getSystemJavaCompiler();
        try (StandardJavaFileManager files =
                javac.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
            List<Path> classPath = currentJars();
            // the demo reads its files with Jackson 2
            ReleasedProgram.latest().classPath().stream()
                    .filter(jar -> jar.getFileName().toString().startsWith("jackson-"))
                    .forEach(classPath::add);
            files.setLocationFromPaths(StandardLocation.CLASS_PATH, classPath);
            files.setLocationFromPaths(StandardLocation.CLASS_OUTPUT, List.of(directory));
            StringWriter errors = new StringWriter();

            boolean isCompiled =
                    javac.getTask(
                                    errors,
                                    files,
                                    null,
                                    List.of("-proc:none"),
                                    null,
                                    files.getJavaFileObjectsFromPaths(
                                            sourcesIn("/examples/src/main")))
                            .call();

            assertThat(isCompiled).as("%s", errors).isTrue();
        }
        assertThat(directory.resolve("dev/quorate/examples/ReplicatedCounter.class")).exists();
    }

    @Test
    void releasedCountersExampleContinuesWithTheCurrentJars() throws Exception {
        ReleasedProgram release = ReleasedProgram.latest();
        assertThat(runCounters(release, release.classPath())).contains("start 1");
        assertThat(runCounters(release, currentJars())).contains("start 2");
    }

    private List<String> runCounters(ReleasedProgram release, List<Path> jars) throws Exception {
        List<Path> classPath = new ArrayList<>(jars);
        classPath.addFirst(release.examples());
        Path output = directory.resolve("output");
        Process process =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-XX:TieredStopAtLevel=1",
                                "-cp",
                                ReleasedProgram.join(classPath),
                                "dev.quorate.examples.Counters",
                                directory.resolve("node").toString())
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start();
        try {
            assertThat(process.waitFor(2, TimeUnit.MINUTES)).as("Counters has ended").isTrue();
            assertThat(process.exitValue()).as("%s", Files.readString(output)).isZero();
            return Files.readAllLines(output);
        } finally {
            process.destroyForcibly();
        }
    }

    private List<String> promised() throws IOException {
        Set<String> packages = new TreeSet<>();
        for (JavaClass type :
                new ClassFileImporter()
                        .withImportOption(location -> !location.contains("/test-classes/"))
                        .importPackages("dev.quorate")) {
            if (type.getName().contains(".internal.")) {
                moved.add(type.getName().substring(type.getPackageName().length() + 1));
            } else if (!type.getName().startsWith("dev.quorate.app.")) {
                packages.add(type.getPackageName());
                current.add(type.getName());
            }
        }
        try (JarFile jar = new JarFile(ReleasedProgram.latest().jar().toFile())) {
            List<String> promised =
                    new ClassFileImporter()
                            .importJar(jar).stream()
                                    .filter(type ->
                                            packages.contains(type.getPackageName())
                                                    && isReachable(type))
                                    .map(JavaClass::getName)
                                    .filter(name ->
                                            !internal.hasClass(name) && !namesMovedClass(name))
                                    .sorted()
                                    .toList();
            assertThat(promised)
                    .contains(
                            "dev.quorate.node.Quorate",
                            Relation.class.getName(),
                            MetadataApplier.class.getName())
                    .contains(QuorateClient.class.getName(), EntitySimulation.class.getName())
                    .contains(EntityTable.class.getName());
            return promised;
        }
    }

    private static boolean isReachable(JavaClass type) {
        return type.getModifiers().contains(JavaModifier.PUBLIC)
                && type.getEnclosingClass().map(ReleasedApiIT::isReachable).orElse(true);
    }

    /// Whether a text names a class of the release that is internal now.
    private boolean namesMovedClass(String text) {
        return CLASS_NAME
                .matcher(text)
                .results()
                .anyMatch(name -> !current.contains(name.group()) && moved.contains(name.group(1)));
    }

    /// The packaged program, the test kit, and tables with their libraries.
    private static List<Path> currentJars() throws Exception {
        List<Path> jars = new ArrayList<>(ReleasedProgram.currentJars());
        for (Class<?> one :
                List.of(
                        ServiceSimulation.class,
                        EntitySimulation.class,
                        Relation.class,
                        EntityTable.class)) {
            jars.add(Path.of(one.getProtectionDomain().getCodeSource().getLocation().toURI()));
        }
        jars.addAll(ReleasedProgram.latest().optionalLibraries());
        return jars;
    }

    private static JApiCmpArchive archive(Path jar) {
        return new JApiCmpArchive(jar.toFile(), "0");
    }

    private Stream<String> breaks(JApiClass type) {
        String name = type.getFullyQualifiedName();
        if (type.getChangeStatus() == JApiChangeStatus.REMOVED) {
            return breaks(name, type);
        }
        return Stream.of(
                        breaks(name, type),
                        breaks(name, type.getSuperclass()),
                        type.getInterfaces().stream()
                                .flatMap(one ->
                                        breaks(
                                                name + " implements " + one.getFullyQualifiedName(),
                                                one)),
                        type.getFields().stream()
                                .filter(ReleasedApiIT::wasVisibleOrIsNew)
                                .filter(one ->
                                        !internal.hasMember(
                                                name, one.getName(), InternalParts.FIELD))
                                .flatMap(one -> breaks(name + "." + one.getName(), one)),
                        Stream.concat(type.getConstructors().stream(), type.getMethods().stream())
                                .filter(ReleasedApiIT::wasVisibleOrIsNew)
                                .filter(one -> !isInternal(name, one))
                                .flatMap(one -> memberBreaks(name, one)))
                .flatMap(found -> found);
    }

    private static Stream<String> breaks(String name, JApiCompatibility element) {
        return element.getCompatibilityChanges().stream()
                .filter(change -> !change.isBinaryCompatible() || !change.isSourceCompatible())
                .map(change -> name + ": " + change.getType());
    }

    private boolean isInternal(String type, JApiBehavior member) {
        return internal.hasMember(
                type,
                member instanceof JApiMethod ? member.getName() : InternalParts.CONSTRUCTOR,
                member.getParameters().size());
    }

    private static Stream<String> memberBreaks(String type, JApiBehavior member) {
        String name =
                type
                        + "."
                        + member.getName()
                        + member.getParameters().stream().map(JApiParameter::getType).toList();
        List<JApiCompatibility> parts = new ArrayList<>(member.getParameters());
        parts.add(member);
        if (member instanceof JApiMethod method) {
            parts.add(method.getReturnType());
        }
        return parts.stream().flatMap(part -> breaks(name, part));
    }

    private static boolean wasVisibleOrIsNew(JApiHasAccessModifier member) {
        AccessModifier access =
                member.getAccessModifier().getOldModifier().orElse(AccessModifier.PUBLIC);
        return access == AccessModifier.PUBLIC || access == AccessModifier.PROTECTED;
    }

    /// The lists of a type to which nothing may be added.
    private List<String> shape(Class<?> type) {
        List<String> shape = new ArrayList<>();
        if (type.isSealed()) {
            shape.add(
                    "permits "
                            + Stream.of(type.getPermittedSubclasses())
                                    .map(Class::getName)
                                    .filter(name -> !internal.hasClass(name))
                                    .sorted()
                                    .toList());
        } else if (type.isInterface()) {
            shape.add(
                    "abstract methods "
                            + Stream.of(type.getMethods())
                                    .filter(method -> Modifier.isAbstract(method.getModifiers()))
                                    .map(method ->
                                            method.getName() + "/" + method.getParameterCount())
                                    .sorted()
                                    .toList());
        }
        // settings are only read, and there will be more
        if (type.isRecord() && !type.getPackageName().endsWith(".config")) {
            shape.add(
                    "components "
                            + Stream.of(type.getRecordComponents())
                                    .map(part -> part.getGenericType().getTypeName())
                                    .toList());
        }
        return shape;
    }
}
