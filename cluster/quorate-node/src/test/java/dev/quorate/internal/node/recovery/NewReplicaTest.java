package dev.quorate.internal.node.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.core.ReplicaRecord;
import dev.quorate.internal.core.StoredReplica;
import dev.quorate.internal.raft.Configuration;
import dev.quorate.internal.raft.Entry;
import dev.quorate.internal.raft.HardState;
import dev.quorate.internal.storage.FileDisk;
import dev.quorate.internal.storage.Journal;
import dev.quorate.internal.storage.JournalOptions;
import dev.quorate.recovery.GroupStep;
import dev.quorate.types.Bytes;
import dev.quorate.types.ClusterId;
import dev.quorate.types.GroupId;
import dev.quorate.types.LogPosition;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import dev.quorate.types.ReplicaId;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A group without survivors continues empty on a node that had a replica of it long ago.
class NewReplicaTest {
    private static final GroupId GROUP = new GroupId(1);
    private static final NodeId NODE = new NodeId(4);
    private static final Member EARLIER = new Member(NODE, new ReplicaId(7));
    private static final Member NEW = new Member(NODE, new ReplicaId(20));

    private static final JournalOptions OPTIONS = JournalOptions.of(new ClusterId(1, 2), NODE);

    @TempDir private Path directory;

    @Test
    void nothingOfTheEarlierReplicaIsLeft() {
        try (FileDisk disk = disk();
                Journal journal = Journal.open(disk, OPTIONS)) {
            journal.create(new ReplicaRecord(GROUP, EARLIER.replica(), List.of(EARLIER)));
            List<Entry> entries =
                    LongStream.rangeClosed(1, 50)
                            .mapToObj(index ->
                                    new Entry(
                                            3, index, index, Entry.Kind.COMMAND, Bytes.utf8("old")))
                            .toList();
            journal.append(GROUP, new HardState(3, null, 0), entries);
            journal.commit();
        }
        GroupStep step =
                new GroupStep(
                        GROUP,
                        NEW,
                        /* isNew= */ true,
                        new LogPosition(1000, 9),
                        Configuration.of(List.of(NEW)),
                        Bytes.EMPTY);

        for (int times = 0; times < 2; times++) { // repeated after a crash
            try (FileDisk disk = disk();
                    Journal journal = Journal.open(disk, OPTIONS)) {
                RecoveryWriter.write(journal, step);
            }
            requireOnly(step);
        }
    }

    private void requireOnly(GroupStep step) {
        try (FileDisk disk = disk();
                Journal journal = Journal.open(disk, OPTIONS)) {
            StoredReplica found = journal.recovered().getFirst();
            assertThat(found.replica().self()).isEqualTo(NEW.replica());
            assertThat(found.log().lastIndex()).isEqualTo(step.end().index());
            assertThat(found.log().terms().getFirst().term()).isEqualTo(1000);
            assertThat(found.log().configurations().getLast().configuration())
                    .isEqualTo(step.next());
        }
    }

    private FileDisk disk() {
        return FileDisk.open(directory, Long.MAX_VALUE);
    }
}
