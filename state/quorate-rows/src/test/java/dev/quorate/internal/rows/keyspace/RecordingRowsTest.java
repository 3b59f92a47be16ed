package dev.quorate.internal.rows.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.types.Bytes;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.GroupId;
import org.junit.jupiter.api.Test;

class RecordingRowsTest {
    /// After a rollback, 0.2.0 takes each later row for one of a generation or of the recording.
    @Test
    void marksLieBetweenTheHeadAndTheGenerations() {
        GroupId group = new GroupId(1);
        for (long number : new long[] {0, 1, Long.MAX_VALUE}) {
            assertThat(Rows.marks(group, number))
                    .isStrictlyBetween(Rows.head(group), Rows.generations(group));
        }
    }

    /// Otherwise the removal of a recording's row would be archived as a change of vShard 0.
    @Test
    void noRowOfARecordingBelongsToAVShard() {
        Bytes start = Rows.recording(new GroupId(1));
        for (long index = 0; index < 256; index++) {
            Bytes row =
                    new BytesWriter()
                            .raw(start.toByteArray(), start.length())
                            .u8(3)
                            .i64(index)
                            .i32(0)
                            .finish();

            assertThat(Rows.shardOf(row)).isEqualTo(-1);
        }
    }
}
