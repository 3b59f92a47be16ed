package dev.quorate.app.doctor;

import dev.quorate.app.output.SecurityTables;
import dev.quorate.internal.admin.doctor.Diagnosis;
import dev.quorate.internal.admin.doctor.Diagnosis.DoctorFinding;
import dev.quorate.internal.admin.doctor.DoctorRules;
import dev.quorate.internal.admin.doctor.Examination;
import dev.quorate.internal.admin.doctor.Examination.ClockOffset;
import dev.quorate.internal.admin.doctor.Examination.PeerPath;
import dev.quorate.internal.admin.doctor.Examination.PortResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The output of `quorate doctor` for people.
public final class DiagnosisTables {
    private static final String NONE = "-";

    private DiagnosisTables() {}

    /// The machines, the paths, and the findings with their remedies.
    public static String of(Diagnosis diagnosis) {
        StringBuilder text = new StringBuilder(machines(diagnosis.nodes())).append('\n');
        if (diagnosis.nodes().stream().anyMatch(node -> !node.paths().isEmpty())) {
            text.append(paths(diagnosis.nodes())).append('\n');
        }
        if (diagnosis.findings().isEmpty()) {
            text.append("No problems found.\n");
        }
        for (DoctorFinding one : diagnosis.findings()) {
            text.append(
                    "problem: %s\n  %s, %s. %s\n"
                            .formatted(one.sentence(), one.kind(), one.severity(), one.remedy()));
        }
        if (diagnosis.nodes().stream()
                .anyMatch(node -> node.udpPayloadBytes() < diagnosis.safeUdpPayloadBytes())) {
            text.append(
                    "note: all paths carry UDP payloads of %d bytes, so links.udp-payload may be raised to that.\n"
                            .formatted(diagnosis.safeUdpPayloadBytes()));
        }
        return text.toString();
    }

    private static String machines(List<Examination> nodes) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(
                List.of(
                        "NODE",
                        "FSYNC",
                        "SLOWEST",
                        "DISK FREE",
                        "FILES ALLOWED",
                        "UDP BUFFER",
                        "UDP PAYLOAD"));
        for (Examination node : nodes) {
            long free = node.disk().freeBytes();
            int buffer =
                    Math.min(node.limits().receiveBufferBytes(), node.limits().sendBufferBytes());
            boolean usesUdp = !"tcp".equals(node.transport());
            rows.add(
                    List.of(
                            node.node(),
                            millis(node.disk().fsyncMedianMicros()),
                            millis(node.disk().fsyncMaxMicros()),
                            free < 0 ? NONE : String.format(Locale.ROOT, "%.1f GB", free / 1e9),
                            number(node.limits().openFilesMax()),
                            usesUdp && buffer >= 0 ? (buffer >> 10) + " KiB" : NONE,
                            usesUdp ? number(node.udpPayloadBytes()) : NONE));
        }
        return SecurityTables.table(rows);
    }

    private static String paths(List<Examination> nodes) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("FROM", "TO", "LINKS", "SNAPSHOTS", "ROUND TRIP", "MAX PAYLOAD", "CLOCK"));
        for (Examination node : nodes) {
            for (PeerPath path : node.paths()) {
                rows.add(
                        List.of(
                                node.node(),
                                path.peer(),
                                state(path.links()),
                                state(path.snapshots()),
                                millis(path.links().roundTripMicros()),
                                number(path.links().payloadBytesMax()),
                                offset(path.clock())));
            }
        }
        return SecurityTables.table(rows);
    }

    private static String state(@Nullable PortResult port) {
        return port == null ? "not checked" : port.answers() ? "open" : port.failure();
    }

    private static String offset(@Nullable ClockOffset clock) {
        return clock == null
                ? NONE
                : "%s%s +/- %s"
                        .formatted(
                                clock.aheadMicros() < 0 ? "-" : "+",
                                millis(Math.abs(clock.aheadMicros())),
                                millis(clock.errorMicros()));
    }

    private static String millis(long micros) {
        return micros < 0 ? NONE : DoctorRules.millis(micros);
    }

    private static String number(long value) {
        return value < 0 ? NONE : Long.toString(value);
    }
}
