package dev.quorate.app.backup;

import dev.quorate.kv.state.ExportRequest;
import dev.quorate.node.Quorate;
import dev.quorate.node.WholeState;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes a backup of all groups as they are at one moment. Blocks.
final class BackupWriter {
    private static final Logger LOG = LoggerFactory.getLogger(BackupWriter.class);
    private static final Duration PAUSE_MAX = Duration.ofSeconds(3);
    private static final int ATTEMPTS = 5;

    /// Names sort by time.
    static final DateTimeFormatter NAME =
            DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss").withZone(ZoneOffset.UTC);

    private static final long PAUSE_NANOS = 1_000_000_000;
    private static final int PIECE_BYTES = 256 << 10;

    private final Quorate node;
    private final KeyGroups groups;
    private final JobCounters counters;
    private final @Nullable ChangeArchive archive;

    /// @param archive of the changes in the same directory; null for none
    BackupWriter(Quorate node, JobCounters counters, @Nullable ChangeArchive archive) {
        this.node = node;
        this.counters = counters;
        this.archive = archive;
        groups = new KeyGroups(node);
    }

    /// All groups at one moment.
    ///
    /// @param owners the group of each vShard
    private record Cut(long number, List<GroupId> owners, long keys, long stampMicros) {}

    /// Writes to a new directory in `parent`. What the latest backup there has, too, is not stored
    /// again.
    ///
    /// @return a sentence with the result
    String write(Path parent) throws IOException {
        BackupDirectory.requireTarget(parent, node.view().cluster());
        UnfinishedBackup.deleteAbandoned(parent);
        List<BackupDirectory> others = BackupDirectory.in(parent);
        Map<String, Path> earlier = others.isEmpty() ? Map.of() : others.getLast().filesBySum();
        try (UnfinishedBackup target = UnfinishedBackup.begin(parent)) {
            return write(target, earlier);
        }
    }

    private String write(UnfinishedBackup target, Map<String, Path> earlier) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                return writeOnce(target, earlier);
            } catch (BackupFailed failed) {
                if (attempt == ATTEMPTS) {
                    throw failed;
                }
                pause(attempt, failed);
            }
        }
    }

    private String writeOnce(UnfinishedBackup unfinished, Map<String, Path> earlier)
            throws IOException {
        counters.reset();
        BackupDirectory target = unfinished.emptied();
        // before the cut: changes may be stored in the backup, too, but none may be missing
        ChangePosition changes = archive == null ? null : archive.position();
        Cut cut = cut();
        counters.keys(cut.keys());
        try {
            Map<String, String> files = new ConcurrentSkipListMap<>();
            // the cut has confirmed this node's view of group 0
            target.writeUsers(SavedUsers.of(node.settings().all().now()), files);
            AtomicLong newBytes = new AtomicLong();
            VShardWorkers.forAll(
                    VShardWorkers.all(),
                    vshard -> {
                        newBytes.addAndGet(target.write(vshard, rows(cut, vshard), earlier, files));
                        counters.addVShards(1);
                        return "";
                    });
            String id = HexFormat.of().toHexDigits(cut.number());
            String cluster = node.view().cluster().toString();
            target.complete(
                    new BackupDirectory.Content(
                            id,
                            cluster,
                            cut.keys(),
                            cut.stampMicros(),
                            changes == null ? "" : changes.toString(),
                            files));
            Path published = unfinished.publish();
            if (archive != null && changes != null) {
                archive.backedUp(published, changes);
            }
            return "Backup %s has %d keys, and %,d bytes that the one before did not have: %s."
                    .formatted(id, cut.keys(), newBytes.get(), published);
        } finally {
            groups.end(cut.number(), cut.owners());
        }
    }

    private Cut cut() {
        for (int attempt = 1; ; attempt++) {
            // another one each time, since a group may still have the state of a failed attempt
            long number = new SecureRandom().nextLong() >>> 1;
            try {
                return node.wholeState()
                        .atOneMoment(PAUSE_MAX, owners -> open(number, List.copyOf(owners)));
            } catch (WholeState.Failed failed) {
                groups.end(number, node.view().groupOfVShard());
                if (attempt == ATTEMPTS) {
                    throw failed;
                }
                pause(attempt, failed);
            }
        }
    }

    /// Waits longer each time: vShards may be moving, or a group may elect a leader.
    private static void pause(int attempt, RuntimeException failed) {
        LOG.info("The backup begins again: {}", failed.getMessage());
        LockSupport.parkNanos(attempt * PAUSE_NANOS);
    }

    private Cut open(long number, List<GroupId> owners) {
        var opened = groups.open(number, owners).values();
        long stampMicros =
                opened.stream().mapToLong(ExportRequest.Opened::stampMicros).max().orElse(0);
        long count = opened.stream().mapToLong(ExportRequest.Opened::keys).sum();
        return new Cut(number, owners, count, stampMicros);
    }

    private BackupDirectory.Rows rows(Cut cut, VShardId vshard) {
        GroupId group = cut.owners().get(vshard.value());
        Bytes[] from = {Bytes.EMPTY};
        boolean[] isLast = {false};
        return () -> {
            if (isLast[0]) {
                return null;
            }
            ExportRequest.Page page =
                    groups.read(
                            group,
                            new ExportRequest.Read(cut.number(), vshard, from[0], PIECE_BYTES));
            if (!page.isKnown()) {
                throw new BackupFailed(
                        group
                                + " does not have the state of that moment any more, since a node"
                                + " has restarted or another one leads it: take the backup again");
            }
            from[0] = page.next();
            isLast[0] = from[0].isEmpty();
            counters.addBytes(page.rows().length());
            return page.rows();
        };
    }
}
