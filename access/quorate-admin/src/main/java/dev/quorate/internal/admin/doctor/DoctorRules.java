package dev.quorate.internal.admin.doctor;

import dev.quorate.internal.admin.doctor.Diagnosis.DoctorFinding;
import dev.quorate.internal.admin.doctor.Examination.DiskResult;
import dev.quorate.internal.admin.doctor.Examination.SystemLimits;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.stream.Collectors;

/// Derives the findings from the measurements of all nodes. Pure.
public final class DoctorRules {
    private static final long FSYNC_MICROS_MAX = 20_000;

    /// As for the problem `disk-low`.
    private static final long FREE_BYTES_MIN = 10_000_000_000L;

    /// For the journal, RocksDB and the links.
    private static final int OWN_FILES = 4_096;

    private DoctorRules() {}

    /// The diagnosis.
    ///
    /// @param missing why a node has not reported, by its name
    public static Diagnosis of(List<Examination> nodes, SortedMap<String, String> missing) {
        PathRules paths = new PathRules(nodes);
        List<DoctorFinding> all = new ArrayList<>(paths.findings());
        if (nodes.stream().map(Examination::transport).distinct().count() > 1) {
            all.add(
                    DoctorFinding.of(
                            "transports-differ",
                            true,
                            "cluster",
                            "The nodes use different transports: %s."
                                    .formatted(
                                            nodes.stream()
                                                    .map(one -> one.node() + " " + one.transport())
                                                    .collect(Collectors.joining(", "))),
                            "Set the same links.transport on all nodes."));
        }
        for (Examination node : nodes) {
            addDisk(node, all);
            addLimits(node, all);
        }
        missing.forEach((node, cause) ->
                all.add(
                        DoctorFinding.of(
                                "not-examined",
                                false,
                                node,
                                "The disk, limits and outgoing paths of %s were not checked: %s."
                                        .formatted(node, cause.replaceFirst("\\.$", "")),
                                "Start or upgrade it if necessary, and run `quorate doctor` on its"
                                        + " machine.")));
        all.sort(Comparator.comparing(finding -> !finding.critical()));
        return new Diagnosis(all, paths.safePayloadBytes(), nodes);
    }

    private static void addDisk(Examination node, List<DoctorFinding> all) {
        DiskResult disk = node.disk();
        if (!disk.failure().isEmpty()) {
            all.add(
                    DoctorFinding.of(
                            "disk-fails",
                            true,
                            node.node(),
                            "%s cannot write to its directory: %s."
                                    .formatted(node.node(), disk.failure()),
                            "Check the free space, the directory's owner, and the kernel's log for"
                                    + " errors of the disk."));
        } else if (disk.fsyncMedianMicros() > FSYNC_MICROS_MAX
                || disk.fsyncMaxMicros() > node.electionTimeoutMillis() * 1_000) {
            all.add(
                    DoctorFinding.of(
                            "fsync-slow",
                            false,
                            node.node(),
                            "An fsync on %s takes %s, and up to %s. Every write waits for one."
                                    .formatted(
                                            node.node(),
                                            millis(disk.fsyncMedianMicros()),
                                            millis(disk.fsyncMaxMicros())),
                            "Put the node's directory on an SSD that other programs do not keep"
                                    + " busy."));
        }
        if (disk.freeBytes() >= 0 && disk.freeBytes() < FREE_BYTES_MIN) {
            all.add(
                    DoctorFinding.of(
                            "disk-low",
                            disk.freeBytes() < FREE_BYTES_MIN / 10,
                            node.node(),
                            String.format(
                                    Locale.ROOT,
                                    "%s has %.1f GB of free disk space.",
                                    node.node(),
                                    disk.freeBytes() / 1e9),
                            "Free some space, or enlarge the disk."));
        }
    }

    private static void addLimits(Examination node, List<DoctorFinding> all) {
        SystemLimits limits = node.limits();
        long needed = Math.max((long) node.clientsMax() + OWN_FILES, limits.openFiles() * 5 / 4);
        if (limits.openFilesMax() >= 0 && limits.openFilesMax() < needed) {
            all.add(
                    DoctorFinding.of(
                            "open-files-low",
                            false,
                            node.node(),
                            "%s may open %d files, has %d open, and admits %d clients."
                                    .formatted(
                                            node.node(),
                                            limits.openFilesMax(),
                                            limits.openFiles(),
                                            node.clientsMax()),
                            "Raise the limit to at least %d: LimitNOFILE in the systemd unit, or `ulimit -n`."
                                    .formatted(needed)));
        }
        int buffer = Math.min(limits.receiveBufferBytes(), limits.sendBufferBytes());
        boolean usesUdp = !node.transport().equals("tcp") && !node.paths().isEmpty();
        if (usesUdp && buffer >= 0 && buffer < Examiner.SOCKET_BUFFER_BYTES) {
            all.add(
                    DoctorFinding.of(
                            "socket-buffers-small",
                            false,
                            node.node(),
                            "UDP sockets on %s get %d KiB to receive and %d KiB to send, so bursts are lost."
                                    .formatted(
                                            node.node(),
                                            limits.receiveBufferBytes() >> 10,
                                            limits.sendBufferBytes() >> 10),
                            "Run `sysctl -w net.core.rmem_max=%1$d net.core.wmem_max=%1$d` on the host, keep it in /etc/sysctl.d, and restart the node."
                                    .formatted(Examiner.SOCKET_BUFFER_BYTES)));
        }
    }

    /// Such as `0.4 ms`.
    public static String millis(long micros) {
        return String.format(
                Locale.ROOT, Math.abs(micros) < 10_000 ? "%.1f ms" : "%.0f ms", micros / 1e3);
    }
}
