package dev.quorate.internal.check;

import dev.quorate.api.Outcome;
import dev.quorate.check.Coverage;
import dev.quorate.check.Mismatch;
import dev.quorate.check.Repair;
import dev.quorate.internal.check.CheckMessage.AskState;
import dev.quorate.internal.check.CheckMessage.Finding;
import dev.quorate.internal.check.CheckMessage.Response;
import dev.quorate.internal.check.CheckMessage.Scanned;
import dev.quorate.internal.check.CheckMessage.Stage;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// One comparison of the replicas' states: appends [CheckEntry.Compare], and collects the digests
/// at its index. Begins again if a replica has missed that entry.
final class StateComparison {
    private static final int ATTEMPTS_MAX = 3;

    /// What was compared, and what differs.
    record Ended(Coverage extent, List<Mismatch> mismatches) {}

    private final LedGroup group;
    private final CheckProposals proposals;
    private final long request;
    private final @Nullable Repair verified;
    private @Nullable ReplicaPoll poll;
    private @Nullable Ended ended;
    private long index;
    private long stampMicros;
    private int attempts;

    /// @param request the [CheckTable#request] that it serves
    /// @param verified the repair whose last step this is; null for none
    StateComparison(
            LedGroup group, CheckProposals proposals, long request, @Nullable Repair verified) {
        this.group = group;
        this.proposals = proposals;
        this.request = request;
        this.verified = verified;
    }

    long request() {
        return request;
    }

    @Nullable Repair verified() {
        return verified;
    }

    void received(NodeId from, Response response) {
        if (poll != null) {
            poll.received(from, response);
        }
    }

    /// Does what is due.
    ///
    /// @return null until the comparison has ended
    @Nullable Ended advance() {
        if (poll == null) {
            proposals.append(
                    new CheckEntry.Compare(
                            Math.min(group.table().view().version(), ClusterVersion.V5)),
                    this::appended);
        } else if (ended == null && poll.advance()) {
            if (poll.findings().containsValue(Stage.MISSED) && attempts < ATTEMPTS_MAX) {
                poll = null;
            } else {
                ended = compare(poll.findings());
            }
        }
        return ended;
    }

    private void appended(Outcome.Applied entry) {
        attempts++;
        index = entry.at().index();
        stampMicros = entry.stampMicros();
        poll = new ReplicaPoll(group, new AskState(index), group.nodes(), verified != null);
    }

    private Ended compare(SortedMap<NodeId, Finding> findings) {
        SortedMap<NodeId, Digests> digests = new TreeMap<>();
        List<Coverage.Skipped> skipped = new ArrayList<>();
        boolean hasData =
                findings.values().stream()
                        .anyMatch(one -> one instanceof Scanned state && state.hasData());
        long format = commonFormat(findings);
        findings.forEach((node, finding) -> {
            if (!(finding instanceof Scanned state)) {
                skipped.add(new Coverage.Skipped(node, ReplicaPoll.reason(finding)));
            } else if (state.hasData() != hasData) {
                skipped.add(new Coverage.Skipped(node, "its state machine offers no scan"));
            } else if (state.format() != format) {
                skipped.add(
                        new Coverage.Skipped(
                                node,
                                "its program stores the state in another format; check again after"
                                        + " the rollout"));
            } else {
                digests.put(node, state.digests());
            }
        });
        List<Mismatch> found = Mismatch.between(digests);
        if (!found.isEmpty()) {
            group.report(found);
        }
        return new Ended(
                new Coverage(index, stampMicros, hasData, List.copyOf(digests.keySet()), skipped),
                found);
    }

    /// The format that most replicas have.
    private static long commonFormat(SortedMap<NodeId, Finding> findings) {
        List<Long> formats = new ArrayList<>();
        for (Finding finding : findings.values()) {
            if (finding instanceof Scanned state && state.hasData()) {
                formats.add(state.format());
            }
        }
        return formats.stream()
                .max(Comparator.comparingInt(one -> Collections.frequency(formats, one)))
                .orElse(0L);
    }
}
