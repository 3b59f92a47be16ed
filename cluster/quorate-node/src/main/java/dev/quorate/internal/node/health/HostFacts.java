package dev.quorate.internal.node.health;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What the program around a node adds to its [HealthReport].
///
/// @param build empty if it is not known
/// @param diskFreeBytes -1 if it is not known
/// @param stalledMillis how long writes to the store have waited in the current series of stalls
/// @param security settings that should be equal on all nodes that have them; never a secret
/// @param resources null without an admin interface
public record HostFacts(
        String build,
        long diskFreeBytes,
        long stalledMillis,
        List<Expiry> certificates,
        List<Guard> security,
        Jobs jobs,
        @Nullable Resources resources) {
    /// Of a node without an admin interface.
    public static final HostFacts NONE =
            new HostFacts("", -1, 0, List.of(), List.of(), Jobs.NONE, /* resources= */ null);

    /// What the node's process uses, and what its machine or container has. A number is -1 if it is
    /// not known.
    ///
    /// @param diskBytes size of the node's fullest file system
    /// @param cpuPercent recent CPU time of the process; 100 is one processor
    /// @param residentBytes memory of the process
    public record Resources(
            long diskBytes,
            long cpuPercent,
            int processors,
            long residentBytes,
            long memoryBytes) {}

    /// The end of a certificate, in seconds since the epoch.
    ///
    /// @param name [#LINKS], [#CA], or the setting that names its file
    /// @param warnSeconds from when on it is a problem
    public record Expiry(String name, long warnSeconds, long endSeconds) {
        public static final String LINKS = "links";
        public static final String CA = "ca";

        /// A certificate that an operator must replace: a problem in its last two weeks.
        public static Expiry of(String name, X509Certificate certificate) {
            long end = certificate.getNotAfter().toInstant().getEpochSecond();
            return new Expiry(
                    name,
                    Math.max(
                            certificate.getNotBefore().toInstant().getEpochSecond(),
                            end - Duration.ofDays(14).toSeconds()),
                    end);
        }
    }

    /// A security setting.
    public record Guard(String setting, String value) {}

    /// Backups, restores and the archive on this node.
    ///
    /// @param backupFailure why the last backup has failed; empty if it has not
    /// @param archiveProblem why the archive does not proceed; empty if it does
    /// @param missingSchedule the id of the schedule whose directory this node lacks; otherwise
    ///   empty
    public record Jobs(
            String backupFailure,
            boolean restores,
            boolean archives,
            long archiveLagSeconds,
            String archiveProblem,
            String missingSchedule) {
        /// The jobs of a node that has found no schedule missing.
        public Jobs(
                String backupFailure,
                boolean restores,
                boolean archives,
                long archiveLagSeconds,
                String archiveProblem) {
            this(backupFailure, restores, archives, archiveLagSeconds, archiveProblem, "");
        }

        public static final Jobs NONE = new Jobs("", false, false, 0, "");
    }

    /// The source of the facts. Called from any thread.
    public interface Source {
        /// May read files.
        HostFacts facts();

        /// Called each second.
        default Jobs jobs() {
            return facts().jobs();
        }

        /// What else keeps the node from working fully, each as a clause. May read files.
        default List<String> troubles() {
            return List.of();
        }
    }

    HostFacts with(List<Expiry> further) {
        return new HostFacts(
                build,
                diskFreeBytes,
                stalledMillis,
                Stream.concat(further.stream(), certificates.stream()).toList(),
                security,
                jobs,
                resources);
    }
}
