package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.transaction.Age;
import dev.quorate.transaction.Attempt;
import dev.quorate.transaction.LockSet;
import dev.quorate.transaction.TransactionEntry.Lock;
import dev.quorate.types.ClusterVersion;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.SlotSet;
import dev.quorate.types.VShardId;
import java.util.List;
import org.junit.jupiter.api.Test;

class RequestCheckTest {
    private static boolean admits(LockSet locks, int clusterVersion) {
        Attempt attempt = new Attempt(1, new NodeId(1), new Age(0, 0), new VShardId(0), 1, 0);
        NodeInput.SessionWrite write =
                new NodeInput.SessionWrite(
                        1,
                        new GroupId(1),
                        new Lock(attempt, 1, locks, List.of()).encode(),
                        1,
                        NodeInput.Reach.FORWARD);
        return new RequestCheck()
                        .refusal(new Request(1, null, 1, Request.Content.of(write)), clusterVersion)
                == null;
    }

    @Test
    void locksOnKeysNeedClusterVersion5() {
        assertThat(admits(LockSet.of(SlotSet.of(0)), ClusterVersion.V4)).isTrue();
        assertThat(admits(LockSet.ofKeys(1), ClusterVersion.V4)).isFalse();
        assertThat(admits(LockSet.ofKeys(1), ClusterVersion.V5)).isTrue();
    }
}
