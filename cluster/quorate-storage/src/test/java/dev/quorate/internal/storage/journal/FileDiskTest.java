package dev.quorate.internal.storage.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.internal.raft.HardState;
import dev.quorate.internal.storage.Disk;
import dev.quorate.internal.storage.FileDisk;
import dev.quorate.internal.storage.Journal;
import dev.quorate.internal.storage.JournalOptions;
import dev.quorate.internal.storage.JournalReport;
import dev.quorate.internal.storage.Model;
import dev.quorate.types.GroupId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// [FileDisk] with real files.
class FileDiskTest {
    @TempDir private Path directory;

    @Test
    void aJournalIsStoredInADirectory() {
        Path place = directory.resolve("a/b");
        for (int restart = 0; restart < 3; restart++) {
            try (FileDisk disk = FileDisk.open(place);
                    Journal journal = Journal.open(disk, Model.options())) {
                assertThat(Model.of(journal).replicas()).hasSize(restart);
                GroupId group = new GroupId(restart);
                journal.create(Model.replica(restart));
                for (int i = 1; i <= 30; i++) {
                    journal.append(
                            group,
                            new HardState(i, null, 0),
                            List.of(Model.entry(i, i, "x".repeat(500))));
                    journal.commit();
                }
                journal.compact(group, 20, 20, Model.configuration(1));
                journal.commit();
                journal.idle();
                assertThat(journal.read(group, 21, 1 << 20)).hasSize(10);
            }
        }
        try (FileDisk disk = FileDisk.readOnly(place)) {
            JournalReport report = JournalReport.of(disk);
            assertThat(report.damages()).isEmpty();
            assertThat(report.replicas()).hasSize(3);
        }
    }

    @Test
    void aDiskOfReplaceableFilesLosesOnlyTheFailedFile() throws IOException {
        try (FileDisk disk = FileDisk.ofReplaceable(directory)) {
            disk.extend("good", 0, ByteBuffer.wrap(new byte[] {1}));
            disk.extend("bad", 0, ByteBuffer.wrap(new byte[] {1}));
            disk.force("good");

            // when a file is replaced by a directory
            Files.delete(directory.resolve("bad"));
            Files.createDirectory(directory.resolve("bad"));
            disk.rename("good", "better");
            assertThatThrownBy(() -> disk.rename("better", "bad"))
                    .isInstanceOf(Disk.StorageFailure.class);

            // then only that file is lost, the loss is reported, and other files can be written
            assertThat(disk.trouble()).contains("rename to bad");
            assertThat(disk.size("better")).isEqualTo(-1);
            disk.extend("next", 0, ByteBuffer.wrap(new byte[] {1}));
            disk.force("next");
            assertThat(disk.trouble()).isEmpty();
        }
    }

    @Test
    void oneDirectoryHasOneOwner() {
        FileDisk owner = FileDisk.open(directory);
        assertThatThrownBy(() -> FileDisk.open(directory))
                .isInstanceOf(Disk.StorageFailure.class)
                .hasMessageContaining("in use by another process");
        owner.close();
        FileDisk.open(directory).close();
    }

    @Test
    void filesAreWrittenReadRenamedAndRemoved() throws IOException {
        try (FileDisk disk = FileDisk.open(directory)) {
            disk.preallocate("a", 3_000_000);
            disk.write("a", 10, ByteBuffer.wrap(new byte[] {1, 2, 3}));
            disk.force("a");
            disk.rename("a", "b");
            disk.forceNames();

            ByteBuffer read = ByteBuffer.allocate(5);
            assertThat(disk.read("b", 9, read)).isEqualTo(5);
            assertThat(read.array()).containsExactly(0, 1, 2, 3, 0);
            assertThat(disk.read("b", 2_999_998, read.clear())).isEqualTo(2);
            assertThat(disk.size("b")).isEqualTo(3_000_000);
            assertThat(disk.size("a")).isEqualTo(-1);
            assertThat(disk.list()).containsExactly("b");
            disk.delete("b");
            assertThat(Files.exists(directory.resolve("b"))).isFalse();
        }
    }

    @Test
    void aFileIsPreallocatedInParts() {
        try (FileDisk disk = FileDisk.open(directory)) {
            assertThat(disk.preallocate("a", 3_000_000, 2_000_000)).isFalse();
            assertThat(disk.size("a")).isEqualTo(2_000_000);
            assertThat(disk.preallocate("a", 3_000_000, 2_000_000)).isTrue();
            assertThat(disk.size("a")).isEqualTo(3_000_000);

            assertThatThrownBy(() -> disk.preallocate("huge", Long.MAX_VALUE / 2, 10))
                    .isInstanceOf(Disk.DiskFull.class);
            assertThat(disk.list()).containsExactly("a");
        }
    }

    /// Under load a journal is never idle, and a commit that has to create a whole segment delays
    /// all writes.
    @Test
    void theNextSegmentIsCreatedBeforeItIsNeeded() {
        JournalOptions options = Model.options().withSegments(4 << 20, 1 << 17);
        try (FileDisk disk = FileDisk.open(directory);
                Journal journal = Journal.open(disk, options.withBudgetBytes(1L << 30))) {
            journal.create(Model.replica(1));
            String payload = "x".repeat(100_000);
            int started = 0;
            for (int i = 1; i <= 200; i++) {
                journal.append(new GroupId(1), null, List.of(Model.entry(1, i, payload)));
                // the last spare is a reserve
                boolean isReady =
                        disk.list().stream()
                                        .filter(file -> file.endsWith(SegmentTable.SPARE_SUFFIX))
                                        .filter(file -> disk.size(file) == options.segmentBytes())
                                        .count()
                                > 1;
                long before = journal.totalBytes();
                journal.commit();
                if (journal.totalBytes() > before) {
                    started++;
                    assertThat(isReady).as("at entry %d", i).isTrue();
                }
                journal.prepare();
            }
            assertThat(started).isGreaterThan(3);
        }
    }

    @Test
    void preallocationOnAFullDiskFailsAndLeavesNoFile() {
        try (FileDisk disk = FileDisk.open(directory)) {
            assertThatThrownBy(() -> disk.preallocate("huge", Long.MAX_VALUE / 2))
                    .isInstanceOf(Disk.DiskFull.class)
                    .hasMessageContaining("huge");
            assertThat(disk.list()).isEmpty();
            disk.preallocate("small", 10);
            assertThat(disk.size("small")).isEqualTo(10);
        }
    }

    @Test
    void aDiskIsFullBeyondItsQuota() {
        try (FileDisk disk = FileDisk.open(directory, 100)) {
            disk.preallocate("a", 60);
            assertThatThrownBy(() -> disk.preallocate("b", 41)).isInstanceOf(Disk.DiskFull.class);
            assertThatThrownBy(() -> disk.extend("c", 0, ByteBuffer.allocate(41)))
                    .isInstanceOf(Disk.DiskFull.class)
                    .hasMessageContaining("40 are free");
            assertThat(disk.list()).containsExactly("a");
            disk.write("a", 0, ByteBuffer.allocate(60));
            disk.preallocate("b", 40);
            disk.delete("a");
            disk.extend("c", 0, ByteBuffer.allocate(60));
        }
    }

    @Test
    void afterAFailedWriteEverythingFails() {
        try (FileDisk disk = FileDisk.open(directory)) {
            disk.preallocate("a", 10);
            assertThatThrownBy(() -> disk.write("none", 0, ByteBuffer.allocate(1)))
                    .isInstanceOf(Disk.StorageFailure.class)
                    .hasMessageContaining("none");
            assertThatThrownBy(() -> disk.write("a", 0, ByteBuffer.allocate(1)))
                    .isInstanceOf(Disk.StorageFailure.class);
            assertThatThrownBy(() -> disk.force("a")).isInstanceOf(Disk.StorageFailure.class);
        }
    }

    /// Linux returns an I/O error for memory that a process has not mapped.
    @Test
    @EnabledOnOs(OS.LINUX)
    void anUnreadableRangeIsReportedAndTheDiskStaysUsable() throws IOException {
        Files.createSymbolicLink(directory.resolve("a"), Path.of("/proc/self/mem"));
        try (FileDisk disk = FileDisk.readOnly(directory)) {
            assertThatThrownBy(() -> disk.read("a", 100, ByteBuffer.allocate(10)))
                    .isInstanceOfSatisfying(
                            Disk.Unreadable.class,
                            bad -> {
                                assertThat(bad.from()).isEqualTo(100);
                                assertThat(bad.to()).isEqualTo(4_096);
                            });
            ByteBuffer salvaged = ByteBuffer.allocate(10);
            assertThat(new DamagedFileReader(disk, "a").read(100, salvaged)).isEqualTo(10);
            assertThat(salvaged.array()).containsOnly(0);
        }
    }

    @Test
    void inspectionChangesNothing() {
        FileDisk.open(directory).close();
        try (FileDisk disk = FileDisk.readOnly(directory)) {
            assertThat(disk.list()).isEmpty();
            assertThatThrownBy(() -> disk.preallocate("a", 10))
                    .isInstanceOf(Disk.StorageFailure.class)
                    .hasMessageContaining("inspection only");
        }
        assertThatThrownBy(() -> FileDisk.readOnly(directory.resolve("none")))
                .isInstanceOf(Disk.StorageFailure.class);
    }
}
