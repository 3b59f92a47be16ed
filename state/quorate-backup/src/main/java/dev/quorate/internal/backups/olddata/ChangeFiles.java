package dev.quorate.internal.backups.olddata;

import dev.quorate.internal.backups.archive.ArchiveTiming;
import dev.quorate.internal.backups.archive.BackupCatalog;
import dev.quorate.internal.types.Hash64;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.stream.Stream;

/// The files of changes in a directory for backups.
public record ChangeFiles(Path backups) {
    /// Whether the directory has a folder for them.
    public boolean exist() {
        return Files.isDirectory(ChangePosition.directory(backups));
    }

    /// The beginning of each file, in their order.
    List<ChangePosition> list() throws IOException {
        if (!exist()) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(ChangePosition.directory(backups))) {
            return files.sorted().map(ChangePosition::ofFile).filter(Objects::nonNull).toList();
        }
    }

    /// What the last writer has noted: the archive's id, its sequence, and a hash of its lineage.
    private List<String> notes() throws IOException {
        Path file = ChangePosition.directory(backups).resolve("writer");
        return Files.isRegularFile(file) ? Files.readAllLines(file) : List.of();
    }

    /// Whether this is the directory of the archive with an id.
    public boolean areOf(String id) throws IOException {
        return notes().indexOf(id) == 0;
    }

    /// The log time up to which the last sequence has all changes; empty if it has no complete
    /// round, is damaged, or is of another lineage.
    public OptionalLong endMicros(String lineage) throws IOException {
        List<String> notes = notes();
        if (notes.size() < 3
                || !notes.get(2).equals(Long.toHexString(Hash64.of(Bytes.utf8(lineage))))) {
            return OptionalLong.empty();
        }
        List<ChangePosition> files =
                list().stream().filter(start -> start.sequence().equals(notes.get(1))).toList();
        if (files.isEmpty()) {
            return OptionalLong.empty();
        }
        long untilMicros = 0;
        // a file gets its successor at the start of a round, so the last one may have no end of one
        try (ChangeReader in =
                new ChangeReader(backups, files.get(Math.max(0, files.size() - 2)))) {
            for (var frame = in.next(); frame != null; frame = in.next()) {
                untilMicros = Math.max(untilMicros, frame.untilMicros());
            }
            return untilMicros > 0 && in.damage() == null
                    ? OptionalLong.of(untilMicros)
                    : OptionalLong.empty();
        }
    }

    /// Deletes the files that have left the retention, and that no backup needs.
    public void deleteUnused(BackupCatalog catalog) throws IOException {
        List<ChangePosition> files = list();
        if (files.isEmpty()) {
            return;
        }
        List<ChangePosition> used = new ArrayList<>();
        for (BackupCatalog.Entry one : catalog.all()) {
            ChangePosition start = ChangePosition.of(one.backup().described().changes());
            if (start != null) {
                used.add(start);
            }
        }
        Instant limit = Instant.now().minus(ArchiveTiming.DEFAULT.kept());
        for (ChangePosition start : files) {
            Path file = start.path(backups);
            if (used.stream().noneMatch(start::isNeededFor)
                    && Files.getLastModifiedTime(file).toInstant().isBefore(limit)) {
                Files.delete(file);
            }
        }
    }
}
