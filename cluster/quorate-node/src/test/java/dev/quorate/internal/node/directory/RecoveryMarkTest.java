package dev.quorate.internal.node.directory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.raft.Entry;
import dev.quorate.recovery.LogExtension;
import dev.quorate.recovery.RecoveryDecision;
import dev.quorate.recovery.RecoveryPlan;
import dev.quorate.types.Bytes;
import dev.quorate.types.ClusterId;
import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import dev.quorate.types.ReplicaId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecoveryMarkTest {
    private static final ClusterId CLUSTER = new ClusterId(1, 2);
    private static final RecoveryPlan NO_STEPS = new RecoveryPlan(List.of(), List.of(), List.of());

    @TempDir Path directory;

    @Test
    void aDecisionWithCopiedDataIsReadBack() throws IOException {
        List<Entry> entries =
                LongStream.rangeClosed(1, 6)
                        .mapToObj(index ->
                                new Entry(
                                        1000,
                                        index,
                                        index,
                                        Entry.Kind.SESSION_COMMAND,
                                        Bytes.wrap(new byte[3 << 20])))
                        .toList();
        LogExtension extension =
                new LogExtension(
                        new GroupId(1),
                        new NodeId(2),
                        new TreeMap<>(Map.of(new NodeId(3), 4L)),
                        entries);
        var dropped =
                new RecoveryDecision.Dropped(
                        new GroupId(5), new Member(new NodeId(3), new ReplicaId(9)));
        RecoveryMark mark =
                new RecoveryMark(
                        CLUSTER,
                        7,
                        new RecoveryDecision(
                                NO_STEPS, List.of(), List.of(extension), List.of(dropped)));

        mark.save(directory.resolve("recovery"));

        assertThat(RecoveryMark.load(directory.resolve("recovery"))).isEqualTo(mark);
    }

    @Test
    void theFileOfAnEarlierReleaseEndsAfterItsSteps() throws IOException {
        CheckedFile.write(
                directory.resolve("recovery"),
                "QRRECOV1",
                ByteBuffer.allocate(28).putLong(1).putLong(2).putLong(7).putInt(0).array());

        assertThat(RecoveryMark.load(directory.resolve("recovery")))
                .isEqualTo(
                        new RecoveryMark(
                                CLUSTER,
                                7,
                                new RecoveryDecision(NO_STEPS, List.of(), List.of(), List.of())));
    }
}
