package dev.quorate.admin.backup;

import dev.quorate.backup.BackupManifest;
import dev.quorate.node.backup.BackupFailed;
import dev.quorate.types.Bytes;
import dev.quorate.types.Checksums;
import dev.quorate.types.ClusterFeature;
import dev.quorate.types.ClusterId;
import dev.quorate.types.ClusterVersion;
import dev.quorate.types.VShardId;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.Reader;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The files of a backup: the rows of the vShards ([RowFiles]), their checksums as `sha256sum`
/// writes them, and `backup.properties`, which is written last.
///
/// Files that are equal to those of an earlier backup are hard links to these. So each backup is
/// complete by itself, and any of them may be deleted.
public final class BackupDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(BackupDirectory.class);
    private static final String SUMS = "SHA256SUMS";
    private static final String PROPERTIES = "backup.properties";
    private static final String USERS = "users";
    private static final String DESCRIPTION_SUM = "description-checksum";
    private static final Pattern NAME = Pattern.compile("\\d{8}-\\d{6}");
    private static final String MANIFEST = "manifest";
    private static final String FORMAT = "2";

    /// Earlier releases must refuse the rows of an application.
    private static final String APPLICATION_FORMAT = "3";

    /// The store at cluster version 4. Earlier releases would load its databases as keys of
    /// database 0, and would not update its rank indexes.
    private static final String V4_FORMAT = "4";

    /// Any backup at cluster version 5. Its rows would stop the replicas of earlier releases.
    private static final String V5_FORMAT = "5";

    private static final String PREFIX = "vshard-";

    private final Path root;

    /// Names the directory; reads and writes nothing.
    public BackupDirectory(Path root) {
        this.root = root;
    }

    /// What is known of a complete backup.
    ///
    /// @param id random; names the backup
    /// @param stampMicros log time of its last write
    /// @param changes where the [ChangePosition] of later changes begins; empty if they are not
    ///   archived
    /// @param files checksum of each file, by name
    public record Content(
            String id,
            String cluster,
            long keys,
            long stampMicros,
            String changes,
            Map<String, String> files) {
        public Content {
            files = new TreeMap<>(files);
        }

        /// The log time of the last write, to the second.
        public Instant time() {
            return Instant.ofEpochSecond(stampMicros / 1_000_000);
        }
    }

    /// Source of a vShard's rows; null after the last ones.
    interface Rows {
        @Nullable Bytes next();
    }

    /// All complete backups in a directory, the latest last; if it is a backup itself, only that.
    static List<BackupDirectory> in(Path directory) throws IOException {
        if (new BackupDirectory(directory).isComplete()) {
            return List.of(new BackupDirectory(directory));
        }
        return list(directory).stream()
                .map(BackupDirectory::new)
                .filter(BackupDirectory::isComplete)
                .toList();
    }

    /// The entries of a directory by name; none if it does not exist.
    static List<Path> list(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.sorted().toList();
        }
    }

    /// Directories with the name of a backup but without its description: partial copies, and
    /// failed backups of earlier releases.
    static List<Path> incomplete(Path directory) throws IOException {
        return list(directory).stream()
                .filter(one -> NAME.matcher(one.getFileName().toString()).matches())
                .filter(one -> !new BackupDirectory(one).isComplete())
                .toList();
    }

    /// The latest backup of each cluster that has one in a directory, the latest of all last.
    private static SequencedMap<String, Path> clusters(Path directory) throws IOException {
        SequencedMap<String, Path> latest = new LinkedHashMap<>();
        for (BackupDirectory backup : in(directory)) {
            Content content = backup.describedIfIntact();
            if (content != null) {
                latest.putLast(content.cluster(), backup.path());
            }
        }
        return latest;
    }

    /// Checks that a cluster may add backups and changes to a directory.
    ///
    /// @throws BackupFailed if it is a backup, or its latest backup is of another cluster
    static void requireTarget(Path directory, ClusterId cluster) throws IOException {
        if (new BackupDirectory(directory).isComplete()) {
            throw new BackupFailed(
                    directory + " is a backup itself: name the directory that contains it");
        }
        Map.Entry<String, Path> latest = clusters(directory).lastEntry();
        if (latest != null && !latest.getKey().equals(cluster.toString())) {
            throw new BackupFailed(
                    ("%s has backups of another cluster, %s; this one is %s. Name a new directory,"
                         + " or move these backups away. A restored cluster is a new cluster, too.")
                            .formatted(directory, latest.getKey(), cluster));
        }
    }

    /// Checks that "the latest backup" of a directory is unambiguous.
    ///
    /// @throws BackupFailed if it has backups of several clusters
    static void requireOneCluster(Path directory) throws IOException {
        List<String> latest = new ArrayList<>();
        clusters(directory)
                .forEach((cluster, backup) -> latest.add(backup + " of cluster " + cluster));
        if (latest.size() > 1) {
            throw new BackupFailed(
                    "%s has backups of several clusters: name one backup, such as %s"
                            .formatted(directory, String.join(", or ", latest)));
        }
    }

    /// The same, if there are any.
    ///
    /// @throws BackupFailed if there are none
    public static List<BackupDirectory> required(Path directory) throws IOException {
        List<BackupDirectory> found = in(directory);
        if (found.isEmpty()) {
            throw new BackupFailed(
                    directory + " contains no complete backup: " + PROPERTIES + " is missing");
        }
        return found;
    }

    private boolean isComplete() {
        return !UnfinishedBackup.isUnfinished(root) && Files.exists(root.resolve(PROPERTIES));
    }

    /// Path of the backup.
    public Path path() {
        return root;
    }

    /// The directory that contains it and the changes after it.
    Path parent() {
        return root.toAbsolutePath().resolveSibling("").normalize();
    }

    /// The files by checksum, without a check of their content; none if their list is damaged.
    Map<String, Path> filesBySum() {
        try {
            Map<String, Path> files = new HashMap<>();
            sums(properties()).forEach((name, sum) -> files.put(sum, root.resolve(name)));
            return files;
        } catch (IOException | BackupFailed damaged) {
            LOG.warn("Taking a full backup, because {} is damaged: {}", root, damaged.getMessage());
            return Map.of();
        }
    }

    /// Writes the users durably.
    ///
    /// @param files receives the checksum of their file
    void writeUsers(SavedUsers users, Map<String, String> files) throws IOException {
        writeListed(USERS, users.encode(), files);
    }

    /// Like [#writeUsers].
    void writeManifest(BackupManifest manifest, Map<String, String> files) throws IOException {
        writeListed(MANIFEST, manifest.encode(), files);
    }

    private void writeListed(String name, Bytes content, Map<String, String> files)
            throws IOException {
        Path file = root.resolve(name);
        Files.write(createPrivate(file), content.toByteArray());
        force(file);
        files.put(name, sumOf(file));
    }

    /// The manifest of a verified backup.
    BackupManifest manifest(Content content) throws IOException {
        return content.files().containsKey(MANIFEST)
                ? BackupManifest.decode(Bytes.wrap(Files.readAllBytes(root.resolve(MANIFEST))))
                : BackupManifest.OF_STORE;
    }

    /// What a verified backup holds, for messages. The keys of an application are not counted
    /// exactly.
    String summary(Content content) throws IOException {
        BackupManifest manifest = manifest(content);
        return manifest.isOfStore() ? content.keys() + " keys" : "the data of an application";
    }

    /// The users of a verified backup; null if an earlier release wrote it without them.
    @Nullable SavedUsers users(Content content) throws IOException {
        return content.files().containsKey(USERS)
                ? SavedUsers.decode(Bytes.wrap(Files.readAllBytes(root.resolve(USERS))))
                : null;
    }

    private static Path createPrivate(Path file) throws IOException {
        Files.deleteIfExists(file);
        return Files.createFile(
                file,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    }

    /// Writes a vShard durably; no file is written for one without data.
    ///
    /// @param earlier files of an earlier backup, by checksum
    /// @param files receives the checksum of each file, by name
    /// @return size of the files that are not links to earlier ones, in bytes
    long write(VShardId vshard, Rows rows, Map<String, Path> earlier, Map<String, String> files)
            throws IOException {
        NewFiles output = new NewFiles(vshard, earlier, files);
        RowFiles divided = new RowFiles(output);
        for (Bytes next = rows.next(); next != null; next = rows.next()) {
            divided.add(next);
        }
        divided.end();
        return output.newBytes;
    }

    /// The files of a vShard. Each is kept in memory until it is known whether it is a new one.
    private final class NewFiles implements RowFiles.Output {
        private final VShardId vshard;
        private final Map<String, Path> earlier;
        private final Map<String, String> files;
        private final List<Bytes> pieces = new ArrayList<>();
        private final MessageDigest digest = Checksums.newSha256();
        private int count;
        private long newBytes;

        NewFiles(VShardId vshard, Map<String, Path> earlier, Map<String, String> files) {
            this.vshard = vshard;
            this.earlier = earlier;
            this.files = files;
        }

        @Override
        public void add(Bytes piece) {
            digest.update(length(piece));
            digest.update(piece.asBuffer());
            pieces.add(piece);
        }

        @Override
        public void end() throws IOException {
            String name = "%s%04d-%05d".formatted(PREFIX, vshard.value(), count++);
            String sum = HexFormat.of().formatHex(digest.digest());
            if (!link(earlier.get(sum), sum, root.resolve(name))) {
                write(root.resolve(name));
            }
            files.put(name, sum);
            pieces.clear();
        }

        private void write(Path file) throws IOException {
            try (OutputStream out =
                    new BufferedOutputStream(Files.newOutputStream(createPrivate(file)))) {
                for (Bytes piece : pieces) {
                    out.write(length(piece));
                    out.write(piece.toByteArray());
                    newBytes += Integer.BYTES + piece.length();
                }
            }
            force(file);
        }
    }

    private static byte[] length(Bytes piece) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(piece.length()).array();
    }

    /// Links to an earlier file, after a check that it is not damaged.
    ///
    /// @return false if that is not possible
    private static boolean link(@Nullable Path earlier, String sum, Path file) {
        try {
            if (earlier == null || !sumOf(earlier).equals(sum)) {
                return false;
            }
            // earlier releases wrote files that others can read
            Files.setPosixFilePermissions(earlier, PosixFilePermissions.fromString("rw-------"));
            Files.createLink(file, earlier);
            return true;
        } catch (IOException | UnsupportedOperationException unusable) {
            // the file cannot be read, or the file system has no links, or not so many for one file
            return false;
        }
    }

    /// Completes the backup.
    ///
    /// @param clusterVersion as of the cut, or later
    void complete(Content content, int clusterVersion) throws IOException {
        List<String> lines = new ArrayList<>();
        content.files().forEach((name, sum) -> lines.add(sum + "  " + name));
        Files.write(createPrivate(root.resolve(SUMS)), lines);
        force(root.resolve(SUMS));
        Properties properties = new Properties();
        String storeFormat = !ClusterFeature.DATABASES.isIn(clusterVersion) ? FORMAT : V4_FORMAT;
        String earlierFormat = manifest(content).isOfStore() ? storeFormat : APPLICATION_FORMAT;
        properties.setProperty(
                "format",
                !ClusterFeature.CORRECTED_ROWS.isIn(clusterVersion) ? earlierFormat : V5_FORMAT);
        properties.setProperty("id", content.id());
        properties.setProperty("cluster", content.cluster());
        properties.setProperty("keys", Long.toString(content.keys()));
        properties.setProperty("log-time-micros", Long.toString(content.stampMicros()));
        properties.setProperty("checksums", sumOf(root.resolve(SUMS)));
        if (!content.changes().isEmpty()) {
            properties.setProperty("changes", content.changes());
        }
        properties.setProperty(DESCRIPTION_SUM, sumOf(properties));
        StringWriter text = new StringWriter();
        properties.store(text, "Quorate backup");
        write(root.resolve(PROPERTIES), text.toString());
    }

    /// Writes a small file durably. After a crash it is there as a whole, or not at all.
    static void write(Path file, String text) throws IOException {
        Path unfinished = file.resolveSibling(file.getFileName() + ".new");
        Files.writeString(createPrivate(unfinished), text);
        force(unfinished);
        Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
        force(file.toAbsolutePath().resolveSibling(""));
    }

    /// Reads the backup and verifies all checksums.
    ///
    /// @throws BackupFailed if it is incomplete or damaged
    public Content verified() throws IOException {
        Properties properties = properties();
        Map<String, String> files = sums(properties);
        for (Map.Entry<String, String> file : files.entrySet()) {
            requireSum(root.resolve(file.getKey()), file.getValue());
        }
        if (files.containsKey(USERS) && !properties.containsKey(DESCRIPTION_SUM)) {
            // only backups of earlier releases, which have no users, lack it
            throw damaged(root.resolve(PROPERTIES));
        }
        return content(properties, files);
    }

    /// Checks that a cluster of this version can use the rows.
    void requireVersion(int clusterVersion) throws IOException {
        int needed =
                switch (properties().getProperty("format", "")) {
                    case V4_FORMAT -> ClusterVersion.V4;
                    case V5_FORMAT -> ClusterVersion.V5;
                    default -> 0;
                };
        if (clusterVersion < needed) {
            throw new BackupFailed(
                    "%s needs cluster version %d: complete the rolling upgrade first"
                            .formatted(root, needed));
        }
    }

    private Map<String, String> sums(Properties properties) throws IOException {
        requireSum(root.resolve(SUMS), properties.getProperty("checksums", ""));
        Map<String, String> files = new TreeMap<>();
        for (String line : Files.readAllLines(root.resolve(SUMS))) {
            String[] parts = line.split("  ", 2);
            files.put(parts[1], parts[0]);
        }
        return files;
    }

    /// Like [#described]; null if the description cannot be read.
    @Nullable Content describedIfIntact() {
        try {
            return described();
        } catch (IOException | BackupFailed damaged) {
            return null;
        }
    }

    /// Reads the description of the backup, without its files.
    ///
    /// @throws BackupFailed if there is none
    Content described() throws IOException {
        return content(properties(), Map.of());
    }

    private Properties properties() throws IOException {
        Path description = root.resolve(PROPERTIES);
        if (!Files.exists(description)) {
            throw new BackupFailed(
                    root + " contains no complete backup: " + PROPERTIES + " is missing");
        }
        Properties properties = new Properties();
        try (Reader in = Files.newBufferedReader(description)) {
            properties.load(in);
        } catch (CharacterCodingException | IllegalArgumentException notText) {
            throw new BackupFailed(description + " is damaged: use another backup", notText);
        }
        if (!List.of(FORMAT, APPLICATION_FORMAT, V4_FORMAT, V5_FORMAT)
                .contains(properties.getProperty("format", ""))) {
            throw new BackupFailed(
                    "%s has format %s; this build reads formats %s to %s"
                            .formatted(
                                    description,
                                    properties.getProperty("format"),
                                    FORMAT,
                                    V5_FORMAT));
        }
        String sum = properties.getProperty(DESCRIPTION_SUM);
        if (sum != null && !sum.equals(sumOf(properties))) {
            throw damaged(description);
        }
        return properties;
    }

    private static BackupFailed damaged(Path file) {
        return new BackupFailed(file + " is missing or damaged: use another backup");
    }

    private Content content(Properties properties, Map<String, String> files) {
        Path description = root.resolve(PROPERTIES);
        return new Content(
                properties.getProperty("id", ""),
                properties.getProperty("cluster", ""),
                number(description, properties, "keys"),
                number(description, properties, "log-time-micros"),
                properties.getProperty("changes", ""),
                files);
    }

    private static long number(Path description, Properties properties, String name) {
        try {
            return Long.parseLong(properties.getProperty(name, ""));
        } catch (NumberFormatException damaged) {
            throw new BackupFailed(
                    "%s is damaged: \"%s\" is not a number; use another backup"
                            .formatted(description, name),
                    damaged);
        }
    }

    /// Opens a vShard's pieces.
    PieceReader open(Content content, VShardId vshard) {
        String prefix = "%s%04d-".formatted(PREFIX, vshard.value());
        return new PieceReader(
                content.files().keySet().stream()
                        .filter(name -> name.startsWith(prefix))
                        .map(root::resolve)
                        .toList());
    }

    private static void requireSum(Path file, String expected) throws IOException {
        if (!Files.exists(file) || !sumOf(file).equals(expected)) {
            throw damaged(file);
        }
    }

    /// Checksum of the values, so that it does not depend on line ends or comments.
    private static String sumOf(Properties properties) {
        MessageDigest digest = Checksums.newSha256();
        for (String name :
                List.of("id", "cluster", "keys", "log-time-micros", "checksums", "changes")) {
            digest.update(Bytes.utf8(properties.getProperty(name, "") + "\n").asBuffer());
        }
        return HexFormat.of().formatHex(digest.digest());
    }

    private static String sumOf(Path file) throws IOException {
        MessageDigest digest = Checksums.newSha256();
        byte[] buffer = new byte[1 << 16];
        try (InputStream in = Files.newInputStream(file)) {
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                digest.update(buffer, 0, count);
            }
        }
        return HexFormat.of().formatHex(digest.digest());
    }

    /// Makes a file or the entries of a directory durable.
    static void force(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }
}
