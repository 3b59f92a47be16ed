package dev.quorate.suite;

import dev.quorate.suite.SuitePart.Load;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.junit.platform.engine.TestTag;
import org.junit.platform.engine.discovery.ClassNameFilter;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/// A module that Maven has built. Its tests get the JVM options and properties of its effective
/// POM, so that they run as they do under Maven.
final class BuiltModule {
    private final Element pom;
    private final String name;
    private final Path directory;

    /// What decides the result of tests, beside their command.
    ///
    /// @param sources identifies the files that they read
    /// @param properties further options of their JVM
    record Inputs(String sources, List<String> properties) {}

    private BuiltModule(Element pom) {
        this.pom = pom;
        name = text(pom, "artifactId");
        directory = Path.of(text(pom, "build", "directory"), "..").normalize();
    }

    /// The modules with tests in the output of `mvn help:effective-pom`.
    static List<BuiltModule> readAll(Path poms) throws IOException {
        try {
            return children(
                            DocumentBuilderFactory.newInstance()
                                    .newDocumentBuilder()
                                    .parse(poms.toFile())
                                    .getDocumentElement())
                    .map(BuiltModule::new)
                    .filter(module -> Files.isDirectory(module.directory.resolve("src/test/java")))
                    .toList();
        } catch (ParserConfigurationException | SAXException e) {
            throw new IOException(poms + " is not readable; delete its directory", e);
        }
    }

    /// Asks JUnit for the test classes, because tags are inherited.
    List<TaggedClass> discover() throws IOException {
        List<URL> urls = new ArrayList<>();
        for (String entry : classPath("classes")) {
            urls.add(Path.of(entry).toUri().toURL());
        }
        Thread thread = Thread.currentThread();
        ClassLoader own = thread.getContextClassLoader();
        try (URLClassLoader loader = new URLClassLoader(urls.toArray(URL[]::new), own)) {
            thread.setContextClassLoader(loader);
            TestPlan plan =
                    LauncherFactory.create()
                            .discover(
                                    LauncherDiscoveryRequestBuilder.request()
                                            .selectors(
                                                    DiscoverySelectors.selectClasspathRoots(
                                                            Set.of(target("test-classes"))))
                                            .filters(
                                                    ClassNameFilter.includeClassNamePatterns(
                                                            ".*(Test|IT)"))
                                            .build());
            List<TaggedClass> found =
                    plan.getRoots().stream()
                            .flatMap(engine -> plan.getChildren(engine).stream())
                            .map(type -> describe(plan, type))
                            .sorted(Comparator.comparing(TaggedClass::name))
                            .toList();
            if (found.isEmpty()) {
                throw new IOException(
                        name + " has no compiled test; delete target/suite to build again");
            }
            return found;
        } finally {
            thread.setContextClassLoader(own);
        }
    }

    private TaggedClass describe(TestPlan plan, TestIdentifier type) {
        Set<String> all = new TreeSet<>();
        boolean hasQuickTests = false;
        for (TestIdentifier test : plan.getDescendants(type)) {
            List<String> tags = test.getTags().stream().map(TestTag::getName).toList();
            all.addAll(tags);
            hasQuickTests |= Collections.disjoint(tags, TaggedClass.SLOW);
        }
        return new TaggedClass(
                name,
                ((ClassSource) type.getSource().orElseThrow()).getClassName(),
                all,
                hasQuickTests);
    }

    /// Runs the first tier's tests of classes, of which all or none are integration tests.
    SuitePart quickTests(String label, List<TaggedClass> classes, Inputs inputs)
            throws IOException {
        return part(label, classes, "--exclude-tag=", inputs);
    }

    /// Runs the full tier's tests of a class.
    SuitePart slowTests(TaggedClass type, Inputs inputs) throws IOException {
        return part(type.simpleName(), List.of(type), "--include-tag=", inputs);
    }

    /// The command that runs a main class like this module's unit tests.
    List<String> java(String mainClass) throws IOException {
        List<String> command = jvm(plugin("maven-surefire-plugin"), "classes");
        command.add(mainClass);
        return command;
    }

    String name() {
        return name;
    }

    private List<String> jvm(Element plugin, String main) throws IOException {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-ea"));
        command.addAll(List.of(text(plugin, "configuration", "argLine").split("\\s+")));
        descend(plugin, "configuration", "systemPropertyVariables")
                .flatMap(BuiltModule::children)
                .forEach(one -> command.add("-D" + one.getTagName() + "=" + one.getTextContent()));
        command.addAll(List.of("-cp", String.join(File.pathSeparator, classPath(main))));
        return command;
    }

    private SuitePart part(String label, List<TaggedClass> classes, String tagOption, Inputs inputs)
            throws IOException {
        boolean isPackaged = classes.getFirst().isIntegrationTest();
        Element plugin = plugin(isPackaged ? "maven-failsafe-plugin" : "maven-surefire-plugin");
        String options = text(plugin, "configuration", "argLine");
        List<String> command =
                jvm(plugin, isPackaged ? text(pom, "build", "finalName") + ".jar" : "classes");
        command.addAll(inputs.properties());
        command.addAll(
                List.of(
                        "org.junit.platform.console.ConsoleLauncher",
                        "execute",
                        "--disable-banner",
                        "--disable-ansi-colors",
                        "--details=summary"));
        text(pom, "properties", "tests.junit")
                .lines()
                .forEach(line -> command.add("--config=" + line.strip()));
        TaggedClass.SLOW.forEach(tag -> command.add(tagOption + tag));
        classes.forEach(type -> command.add("--select-class=" + type.name()));
        boolean onlyComputes = options.contains(text(pom, "properties", "simulation.args"));
        Load inOneJvm = onlyComputes ? Load.COMPUTES : Load.WAITS;
        Load besideOthers = isPackaged ? Load.PROCESSES : inOneJvm;
        return new SuitePart(
                name + "." + label,
                directory,
                command,
                classes.stream().allMatch(type -> type.tags().contains("alone"))
                        ? Load.ALONE
                        : besideOthers,
                inputs.sources(),
                true);
    }

    /// The module's test class path, and JUnit's console from that of this process.
    private Set<String> classPath(String main) throws IOException {
        Set<String> entries =
                new LinkedHashSet<>(
                        List.of(target("test-classes").toString(), target(main).toString()));
        entries.addAll(
                List.of(
                        Files.readString(target("test.classpath"))
                                .strip()
                                .split(File.pathSeparator)));
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry -> entry.endsWith(".jar"))
                .forEach(entries::add);
        return entries;
    }

    private Path target(String file) {
        return directory.resolve("target").resolve(file);
    }

    private Element plugin(String artifact) {
        return descend(pom, "build", "plugins", "plugin")
                .filter(plugin -> text(plugin, "artifactId").equals(artifact))
                .findFirst()
                .orElseThrow(
                        () -> new IllegalStateException(name + " has tests that need " + artifact));
    }

    private static String text(Element from, String... path) {
        return descend(from, path).findFirst().orElseThrow().getTextContent().strip();
    }

    private static Stream<Element> descend(Element from, String... path) {
        Stream<Element> found = Stream.of(from);
        for (String tag : path) {
            found =
                    found.flatMap(BuiltModule::children)
                            .filter(one -> one.getTagName().equals(tag));
        }
        return found;
    }

    private static Stream<Element> children(Element parent) {
        NodeList nodes = parent.getChildNodes();
        return IntStream.range(0, nodes.getLength())
                .mapToObj(nodes::item)
                .filter(Element.class::isInstance)
                .map(Element.class::cast);
    }
}
