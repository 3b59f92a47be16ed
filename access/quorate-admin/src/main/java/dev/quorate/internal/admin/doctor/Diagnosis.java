package dev.quorate.internal.admin.doctor;

import java.util.List;

/// The result of `quorate doctor`.
///
/// @param findings the critical ones first
/// @param safeUdpPayloadBytes the largest `links.udp-payload` that all paths have carried; -1 if
///   some path was not measured
/// @param nodes the measurements of the nodes that have reported
public record Diagnosis(
        List<DoctorFinding> findings, int safeUdpPayloadBytes, List<Examination> nodes) {
    /// Something to repair.
    ///
    /// @param kind such as `udp-blocked`; never changes
    /// @param severity `critical` or `warning`
    /// @param subject the node that it concerns, or two nodes
    public record DoctorFinding(
            String kind, String severity, String subject, String sentence, String remedy) {
        static DoctorFinding of(
                String kind, boolean isCritical, String subject, String sentence, String remedy) {
            return new DoctorFinding(
                    kind, isCritical ? "critical" : "warning", subject, sentence, remedy);
        }

        /// Whether the cluster does not work, or will fail in normal operation.
        public boolean critical() {
            return severity.equals("critical");
        }
    }
}
