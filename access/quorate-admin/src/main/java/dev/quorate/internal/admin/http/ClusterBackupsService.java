package dev.quorate.internal.admin.http;

import dev.quorate.internal.backups.jobs.BackupProgress;
import dev.quorate.internal.metadata.ArchiveSettings;
import dev.quorate.internal.metadata.BackupVerification;
import dev.quorate.internal.metadata.RestorableRange;
import dev.quorate.node.Quorate;
import dev.quorate.types.NodeId;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// The backup settings of the cluster, and the jobs of all nodes, over HTTP.
public final class ClusterBackupsService implements HttpService {
    private final Quorate node;
    private final AdminPeers peers;

    /// The document at `/v1/backups/cluster`. What is not set is empty.
    ///
    /// @param lastBackup time of the last complete backup, in ISO 8601
    /// @param lastVerified the same for the last one that was read back intact
    /// @param scheduleInterval in ISO 8601
    /// @param unanswered nodes whose jobs are not known
    /// @param restorable the moments that can be restored from the archive, by its last check
    public record ClusterBackups(
            String lastBackup,
            String lastVerified,
            String scheduleDirectory,
            String scheduleInterval,
            String archiveDirectory,
            List<NodeJob> nodes,
            List<Long> unanswered,
            List<Moments> restorable) {}

    /// A range of moments, in ISO 8601.
    ///
    /// @param until empty if the range grows with the archive
    public record Moments(String from, String until) {
        static Moments of(RestorableRange range) {
            return new Moments(
                    time(range.fromMicros()), range.isOpen() ? "" : time(range.untilMicros()));
        }

        private static String time(long micros) {
            return Instant.EPOCH.plus(micros, ChronoUnit.MICROS).toString();
        }
    }

    /// The last backup or restore of a node.
    public record NodeJob(long node, BackupProgress job) {}

    public ClusterBackupsService(Quorate node, AdminPeers peers) {
        this.node = node;
        this.peers = peers;
    }

    @Override
    public void routing(HttpRules rules) {
        AdminApi.CLUSTER_BACKUPS.serve(rules, this::document);
    }

    private ClusterBackups document() {
        List<NodeId> members = peers.members();
        Map<NodeId, BackupProgress> jobs = peers.read(members, AdminApi.BACKUPS);
        return new ClusterBackups(
                line(ArchiveSettings.LAST_BACKUP, 0),
                Objects.toString(BackupVerification.in(node.settings().all().now()).good(), ""),
                line(ArchiveSettings.SCHEDULE, 0),
                line(ArchiveSettings.SCHEDULE, 1),
                line(ArchiveSettings.ARCHIVE, 0),
                jobs.entrySet().stream()
                        .map(one -> new NodeJob(one.getKey().value(), one.getValue()))
                        .toList(),
                members.stream().filter(id -> !jobs.containsKey(id)).map(NodeId::value).toList(),
                RestorableRange.in(node.settings().all().now()).stream().map(Moments::of).toList());
    }

    private String line(String setting, int index) {
        return node.queries().sharedSetting(setting).lines().skip(index).findFirst().orElse("");
    }
}
