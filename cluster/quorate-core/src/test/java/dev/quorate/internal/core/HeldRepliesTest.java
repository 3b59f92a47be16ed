package dev.quorate.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.Outcome;
import dev.quorate.internal.wire.PeerMessage;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.LogPosition;
import dev.quorate.types.NodeId;
import org.junit.jupiter.api.Test;

class HeldRepliesTest {
    private static final NodeId ONE = new NodeId(1);
    private static final NodeId TWO = new NodeId(2);
    private final HeldReplies held = new HeldReplies();

    private static PeerMessage.Answer reply(long id, long bytes) {
        return new PeerMessage.Answer(
                id,
                new Outcome.Applied(
                        new GroupId(1),
                        LogPosition.ZERO,
                        0,
                        Outcome.Served.LOCAL,
                        Bytes.wrap(new byte[(int) bytes])));
    }

    @Test
    void aReplyIsSentOnceAndOnlyToItsNode() {
        held.add(ONE, reply(1, 0), 100);
        held.add(TWO, reply(2, 0), 100);

        assertThat(held.take(ONE)).containsExactly(reply(1, 0));
        assertThat(held.take(ONE)).isEmpty();
        assertThat(held.take(TWO)).containsExactly(reply(2, 0));
    }

    @Test
    void repliesAreLimitedAndFreeTheirRoomAtTheirDeadline() {
        held.add(ONE, reply(1, HeldReplies.BYTES_MAX), 100);
        held.add(ONE, reply(2, 1), 200);
        held.expire(100);
        for (int i = 0; i <= HeldReplies.REPLIES_MAX; i++) {
            held.add(ONE, reply(3, 1), 200);
        }

        assertThat(held.take(ONE)).hasSize(HeldReplies.REPLIES_MAX).containsOnly(reply(3, 1));
    }
}
