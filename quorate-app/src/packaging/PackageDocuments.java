package packaging;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPath;
import javax.xml.xpath.XPathFactory;
import org.w3c.dom.Document;

/// Writes the third-party notices of the packages, and Debian's documents and control files. Maven
/// runs it in the directory of `quorate-app`. It downloads nothing.
final class PackageDocuments {
    private static final Path TARGET = Path.of("target");

    /// Each directory has the texts for the jars whose names begin with its name.
    private static final Path ADDED_TEXTS = Path.of("src/packaging/licences");

    private static final XPath XPATH = XPathFactory.newInstance().newXPath();
    private static final Pattern LEGAL_FILE =
            Pattern.compile(
                    "(?i)(META-INF/(.*/)?)?[^/]*(licen[sc]e|notice|copying)[^/]*(?<!\\.class)");
    private static final String RULE = "=".repeat(80);

    private PackageDocuments() {}

    /// Writes all files.
    ///
    /// @param arguments Maven's local repository, the version, and the time of the build
    public static void main(String[] arguments) throws Exception {
        Path documents = Files.createDirectories(TARGET.resolve("documents"));
        String notices = notices(Path.of(arguments[0]));
        Files.writeString(documents.resolve("THIRD-PARTY-NOTICES.txt"), notices);
        Files.writeString(
                documents.resolve("copyright"),
                "Quorate's own licence:\n\n"
                        + Files.readString(Path.of("../LICENSE"))
                        + "\n"
                        + notices);
        gzip(documents.resolve("NEWS.gz"), Files.readString(Path.of("../CHANGELOG.md")));
        gzip(documents.resolve("changelog.gz"), changelog(arguments[1], arguments[2]));
        control("amd64");
        control("arm64");
    }

    private static String notices(Path repository) throws Exception {
        StringBuilder notices =
                new StringBuilder(
                        """
                        Third-party software in Quorate
                        ===============================

                        Each library is listed with the licences that its POM declares, and with the numbers
                        of their full texts, which follow the list. The libraries are not modified; the packages
                        for Linux have their native code unpacked, and only for some processors.

                        """);
        Map<String, Integer> numbers = new LinkedHashMap<>();
        StringBuilder texts = new StringBuilder();
        for (Path jar : jars()) {
            notices.append(jar.getFileName()).append('\n');
            List<Integer> own = new ArrayList<>();
            try (ZipFile zip = new ZipFile(jar.toFile())) {
                String declared = licences(pom(jar, zip), repository, jar);
                notices.append(declared);
                textsOf(jar, zip, declared)
                        .forEach((title, text) -> {
                            if (numbers.putIfAbsent(text, numbers.size() + 1) == null) {
                                texts.append(
                                        "\n%s\nText %d: %s\n%s\n%s\n"
                                                .formatted(
                                                        RULE, numbers.size(), title, RULE, text));
                            }
                            own.add(numbers.get(text));
                        });
            }
            notices.append("  texts: " + own.stream().distinct().sorted().toList() + "\n");
        }
        return notices.toString() + texts;
    }

    /// The legal texts of a library, by title: those in its jar, and those that it lacks.
    private static Map<String, String> textsOf(Path jar, ZipFile zip, String declared)
            throws IOException {
        String name = jar.getFileName().toString();
        Map<String, String> texts = new LinkedHashMap<>();
        for (ZipEntry entry : entries(zip, LEGAL_FILE)) {
            String text = new String(zip.getInputStream(entry).readAllBytes(), UTF_8);
            texts.put(entry.getName() + " of " + name, text.replace("\r", ""));
        }
        if (texts.isEmpty() && declared.contains("Apache")) {
            texts.put("Apache License 2.0", Files.readString(Path.of("../LICENSE")));
        }
        try (Stream<Path> files = Files.walk(ADDED_TEXTS)) {
            for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                String library = file.getParent().getFileName().toString();
                if (name.startsWith(library + "-")) {
                    texts.put(file.getFileName() + " for " + library, Files.readString(file));
                }
            }
        }
        if (texts.isEmpty()) {
            throw new IllegalStateException(
                    name + " has no licence text: add it in a directory of " + ADDED_TEXTS);
        }
        return texts;
    }

    private static List<Path> jars() throws IOException {
        String classPath = Files.readString(TARGET.resolve("third-parties.txt")).strip();
        return Stream.of(classPath.split(File.pathSeparator))
                .map(Path::of)
                .sorted(Comparator.comparing(jar -> jar.getFileName().toString()))
                .toList();
    }

    private static List<? extends ZipEntry> entries(ZipFile zip, Pattern name) {
        return zip.stream()
                .filter(entry -> name.matcher(entry.getName()).matches())
                .sorted(Comparator.comparing(ZipEntry::getName))
                .toList();
    }

    /// The POM beside a jar in the repository, or else the one inside it.
    private static Document pom(Path jar, ZipFile zip) throws Exception {
        Path beside = Path.of(jar.toString().replaceFirst("\\.jar$", ".pom"));
        return parse(
                Files.exists(beside)
                        ? Files.newInputStream(beside)
                        : zip.getInputStream(
                                entries(zip, Pattern.compile("META-INF/maven/.*/pom.xml"))
                                        .getFirst()));
    }

    /// A line for each licence of a POM, or of its nearest parent that has any.
    private static String licences(Document pom, Path repository, Path jar) throws Exception {
        StringBuilder lines = new StringBuilder();
        int count =
                XPATH.evaluateExpression("count(/project/licenses/license)", pom, Integer.class);
        for (int i = 1; i <= count; i++) {
            String licence = "licenses/license[" + i + "]/";
            lines.append(
                    ("  " + text(pom, licence + "name") + "  " + text(pom, licence + "url"))
                                    .stripTrailing()
                            + "\n");
        }
        if (count > 0) {
            String source = text(pom, "scm/url");
            return lines
                    + (source.isEmpty() || source.contains("${")
                            ? ""
                            : "  source: " + source + "\n");
        }
        String parent = text(pom, "parent/artifactId");
        if (parent.isEmpty()) {
            throw new IllegalStateException(
                    jar + " declares no licence, so it cannot be distributed");
        }
        String version = text(pom, "parent/version");
        Path file =
                repository.resolve(
                        text(pom, "parent/groupId").replace('.', '/'),
                        parent,
                        version,
                        parent + "-" + version + ".pom");
        return licences(parse(Files.newInputStream(file)), repository, jar);
    }

    private static String text(Document pom, String path) throws Exception {
        return XPATH.evaluate("normalize-space(/project/" + path + ")", pom);
    }

    private static Document parse(InputStream xml) throws Exception {
        try (xml) {
            return DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(xml);
        }
    }

    private static String changelog(String version, String time) throws IOException {
        String maintainer =
                Files.readString(Path.of("src/deb/control/control"))
                        .replaceFirst("(?s).*Maintainer: ([^\n]*).*", "$1");
        return "quorate (%s) unstable; urgency=medium\n\n  * The changes are in NEWS.gz.\n\n -- %s  %s\n"
                .formatted(
                        version.replace("-SNAPSHOT", "~snapshot"),
                        maintainer,
                        DateTimeFormatter.ofPattern("EEE, dd MMM yyyy HH:mm:ss Z", Locale.US)
                                .format(OffsetDateTime.parse(time)));
    }

    private static void control(String architecture) throws IOException {
        Path directory = Files.createDirectories(TARGET.resolve("control-" + architecture));
        try (Stream<Path> files = Files.list(Path.of("src/deb/control"))) {
            for (Path file : files.toList()) {
                Files.writeString(
                        directory.resolve(file.getFileName()),
                        Files.readString(file).replace("[[architecture]]", architecture));
            }
        }
    }

    private static void gzip(Path file, String text) throws IOException {
        try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(file))) {
            out.write(text.getBytes(UTF_8));
        }
    }
}
