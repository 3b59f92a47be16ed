package dev.quorate.internal.admin.http;

import dev.quorate.internal.admin.files.FileTree;
import dev.quorate.internal.admin.http.DiagnosticsDocument.RunningProcess;
import dev.quorate.internal.admin.http.DiagnosticsDocument.Setting;
import dev.quorate.internal.admin.http.DiagnosticsDocument.StoredFile;
import dev.quorate.internal.admin.metrics.DiskUsage;
import dev.quorate.node.config.ConfigRefused;
import dev.quorate.node.config.QuorateConfig;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.management.LockInfo;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Collects a [DiagnosticsDocument]: of this process's node, or of a stopped one from its files.
public final class Diagnostics {
    private static final int FILES_MAX = 5_000;
    private static final int LOG_BYTES_MAX = 1 << 20;

    /// Hashes, and whatever else could be a credential: tokens of nodes and users are 64 digits,
    /// those for joining are longer.
    private static final Pattern SECRET = Pattern.compile("([0-9A-Za-z_-]{8})[0-9A-Za-z_-]{32,}");

    /// The user and password of a URL, as logs of earlier releases have them.
    private static final Pattern URL_USER = Pattern.compile("(https?://)[^\\s/]*@");

    private static final Pattern URL_QUERY = Pattern.compile("(https?://[^\\s?]*\\?)\\S+");

    private Diagnostics() {}

    /// The node of this process.
    ///
    /// @param build version of this program
    public static DiagnosticsDocument running(long node, Path directory, String build) {
        Runtime runtime = Runtime.getRuntime();
        RunningProcess process =
                new RunningProcess(
                        build,
                        Runtime.version() + ", " + System.getProperty("java.vendor"),
                        "%s %s, %s"
                                .formatted(
                                        System.getProperty("os.name"),
                                        System.getProperty("os.version"),
                                        System.getProperty("os.arch")),
                        runtime.availableProcessors(),
                        runtime.maxMemory(),
                        Instant.ofEpochMilli(ManagementFactory.getRuntimeMXBean().getStartTime())
                                .toString());
        return of(node, process, threads(), directory);
    }

    /// A node that does not run.
    public static DiagnosticsDocument stopped(Path directory) {
        return of(0, null, "", directory);
    }

    private static DiagnosticsDocument of(
            long node, @Nullable RunningProcess process, String threads, Path directory) {
        return new DiagnosticsDocument(
                node,
                process,
                threads,
                settings(directory),
                files(directory),
                DiskUsage.freeBytes(directory),
                log(directory.resolve("node.log")));
    }

    /// The settings; keys and passwords are in files, but a URL may have one.
    private static List<Setting> settings(Path directory) {
        if (!Files.exists(directory.resolve(QuorateConfig.FILE))) {
            return List.of(); // the node runs inside another program, which configures it
        }
        try {
            return QuorateConfig.load(directory).explained().stream()
                    .map(one ->
                            new Setting(
                                    one.setting().key(),
                                    withoutUrlSecrets(one.value()),
                                    one.origin()))
                    .toList();
        } catch (ConfigRefused refused) {
            return List.of(
                    new Setting(
                            "error", withoutUrlSecrets(String.valueOf(refused.getMessage())), ""));
        }
    }

    private static List<StoredFile> files(Path directory) {
        return FileTree.files(directory).entrySet().stream()
                .limit(FILES_MAX)
                .map(file ->
                        new StoredFile(
                                directory.relativize(file.getKey()).toString(),
                                file.getValue().size(),
                                Instant.ofEpochMilli(file.getValue().lastModifiedTime().toMillis())
                                        .toString()))
                .toList();
    }

    /// The end of a log, from the beginning of a line.
    private static String log(Path file) {
        try (RandomAccessFile log = new RandomAccessFile(file.toFile(), "r")) {
            long start = Math.max(0, log.length() - LOG_BYTES_MAX);
            byte[] end = new byte[(int) (log.length() - start)];
            log.seek(start);
            log.readFully(end);
            String text = new String(end, StandardCharsets.UTF_8);
            return withoutSecrets(start == 0 ? text : text.substring(text.indexOf('\n') + 1));
        } catch (IOException unreadable) {
            return "";
        }
    }

    /// Shortens everything that could be a credential to its first 8 characters.
    static String withoutSecrets(String text) {
        return SECRET.matcher(withoutUrlSecrets(text)).replaceAll("$1…");
    }

    private static String withoutUrlSecrets(String text) {
        return URL_QUERY.matcher(URL_USER.matcher(text).replaceAll("$1…@")).replaceAll("$1…");
    }

    private static String threads() {
        StringBuilder text = new StringBuilder();
        ThreadInfo[] threads = ManagementFactory.getThreadMXBean().dumpAllThreads(false, false);
        Arrays.sort(threads, Comparator.comparing(ThreadInfo::getThreadName));
        for (ThreadInfo thread : threads) {
            LockInfo lock = thread.getLockInfo();
            text.append('"').append(thread.getThreadName()).append("\" ");
            text.append(thread.getThreadState());
            text.append(lock == null ? "" : " on " + lock);
            text.append(
                    thread.getLockOwnerName() == null
                            ? ""
                            : " owned by \"" + thread.getLockOwnerName() + "\"");
            text.append('\n');
            for (StackTraceElement frame : thread.getStackTrace()) {
                text.append("    at ").append(frame).append('\n');
            }
            text.append('\n');
        }
        return text.toString();
    }
}
