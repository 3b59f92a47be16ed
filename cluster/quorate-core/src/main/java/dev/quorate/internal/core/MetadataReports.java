package dev.quorate.internal.core;

import dev.quorate.api.Reach;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.metadata.MetadataCodec;
import dev.quorate.metadata.Decision;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.RoutingChange;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Reports to group 0 what the logs of the groups led here have decided (rule R17): their
/// configurations, moves and transfers, and which replicas have lost their data.
///
/// Level-triggered: a report is repeated until group 0 contains it.
final class MetadataReports {
    private static final long REPEAT_NANOS = 1_000_000_000;

    private static final int TRANSFER_ATTEMPTS = 10;

    private record Key(GroupId group, long what) {}

    private record Sent(MetadataEntry entry, long atNanos) {}

    private record Transfer(RoutingChange.LeadershipTransfer entry, long dueNanos, int attempts) {}

    private final Turn turn;
    private final Map<GroupId, Sent> progress = new TreeMap<>();
    private final ArrayDeque<Transfer> transfers = new ArrayDeque<>();
    private final Map<Key, Long> sentNanos =
            new TreeMap<>((a, b) ->
                    a.group.equals(b.group)
                            ? Long.compare(a.what, b.what)
                            : a.group.compareTo(b.group));

    MetadataReports(Turn turn) {
        this.turn = turn;
    }

    /// The report on a group led here; null if the same one was sent recently.
    ///
    /// @param entry what group 0 lacks; null for nothing
    @Nullable Bytes progress(GroupId group, @Nullable MetadataEntry entry) {
        if (entry == null) {
            progress.remove(group);
            return null;
        }
        Sent last = progress.get(group);
        if (last != null
                && last.entry.equals(entry)
                && turn.now().nanos() - last.atNanos < REPEAT_NANOS) {
            return null;
        }
        progress.put(group, new Sent(entry, turn.now().nanos()));
        return encoded(entry);
    }

    /// Queues the report of a transfer.
    void transferred(RoutingChange.LeadershipTransfer transfer) {
        transfers.add(new Transfer(transfer, turn.now().nanos(), TRANSFER_ATTEMPTS));
    }

    /// The reports of transfers that are due. They are only hints, so their retries are limited.
    List<Bytes> transfers(MetadataView view) {
        if (transfers.isEmpty()) {
            return List.of();
        }
        List<Bytes> due = new ArrayList<>();
        for (int left = transfers.size(); left > 0; left--) {
            Transfer next = transfers.remove();
            if (turn.now().nanos() - next.dueNanos < 0) {
                transfers.add(next);
            } else if (next.attempts > 0 && !view.decisions().contains(Decision.of(next.entry))) {
                due.add(encoded(next.entry));
                transfers.add(
                        new Transfer(
                                next.entry, turn.now().nanos() + REPEAT_NANOS, next.attempts - 1));
            }
        }
        return List.copyOf(due);
    }

    /// The quarantine report of a replica of this node; null if it was sent recently.
    @Nullable Bytes quarantine(GroupId group, Member replica) {
        return isDue(new Key(group, replica.replica().value()))
                ? encoded(new RoutingChange.ReportQuarantine(group, replica))
                : null;
    }

    /// The request that carries a report to group 0, wherever its leader is.
    Request.Content request(Bytes report) {
        return new Request.Content(
                GroupId.METADATA,
                Request.Kind.WRITE,
                ReadLevel.LINEARIZABLE,
                report,
                Reach.FORWARD,
                turn.now().nanos() + REPEAT_NANOS);
    }

    private boolean isDue(Key key) {
        Long sent = sentNanos.get(key);
        if (sent != null && turn.now().nanos() - sent < REPEAT_NANOS) {
            return false;
        }
        sentNanos.put(key, turn.now().nanos());
        return true;
    }

    private static Bytes encoded(MetadataEntry entry) {
        return MetadataCodec.encode(entry);
    }
}
