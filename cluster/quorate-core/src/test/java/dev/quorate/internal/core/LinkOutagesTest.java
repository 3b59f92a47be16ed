package dev.quorate.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import dev.quorate.types.ReplicaId;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// What errors say about a lost quorum.
class LinkOutagesTest {
    private final LinkOutages outages = new LinkOutages(new NodeId(1), 1_000_000);

    private String lostQuorum() {
        return outages.lostQuorum(
                new GroupId(4),
                LongStream.of(1, 2, 3)
                        .mapToObj(id -> new Member(new NodeId(id), new ReplicaId(id)))
                        .toList());
    }

    @Test
    void quorumIsLostSinceTheLinkThatEndedTheMajority() {
        outages.changed(new NodeId(2), true, 2_000_000);
        assertThat(lostQuorum()).isEmpty();

        outages.changed(new NodeId(2), false, 7_000_000);
        outages.changed(new NodeId(2), false, 9_000_000);
        assertThat(lostQuorum())
                .startsWith(
                        "g4 has no quorum: n1 cannot reach n2, n3 of its 3 voters since"
                                + " 1970-01-01T00:00:07Z");
    }
}
