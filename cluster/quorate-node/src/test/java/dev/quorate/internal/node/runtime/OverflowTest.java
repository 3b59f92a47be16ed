package dev.quorate.internal.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.Outcome;
import dev.quorate.api.Outcome.Code;
import dev.quorate.api.Outcome.Rejected;
import dev.quorate.api.Outcome.Retry;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.core.NodeEffect.Send;
import dev.quorate.internal.core.NodeInput.NotSent;
import dev.quorate.internal.core.NodeInput.Received;
import dev.quorate.internal.node.peer.LinkAdapter;
import dev.quorate.internal.wire.AnswerParts;
import dev.quorate.internal.wire.PeerCodec;
import dev.quorate.internal.wire.PeerMessage;
import dev.quorate.internal.wire.PeerMessage.Answer;
import dev.quorate.internal.wire.PeerMessage.Forward;
import dev.quorate.internal.wire.PeerMessage.RequestKind;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.LogPosition;
import dev.quorate.types.NodeId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// Requests between nodes when there is no room for them, on the way or at the end: whoever asked
/// hears so at once.
class OverflowTest {
    private static final NodeId N2 = new NodeId(2);
    private static final GroupId G1 = new GroupId(1);

    private final Mailbox mailbox =
            new Mailbox(new Mailbox.Bounds(2, 1 << 20, 2, 1 << 20), () -> {});
    private final ListedLinks links = new ListedLinks();
    private final LinkAdapter adapter = new LinkAdapter(mailbox, new TraceLog());

    @Test
    void aRequestThatFindsTheMailboxFullIsRefusedAsOneToTryAgainLater() {
        // given
        adapter.sendRefusalsOn(links);
        adapter.received(N2, frame(forward(1)));
        adapter.received(N2, frame(forward(2)));

        // when
        adapter.received(N2, frame(forward(3)));

        // then
        assertThat(links.said).hasSize(1);
        Answer answer = (Answer) links.said.getFirst();
        assertThat(answer.requestId()).isEqualTo(3);
        assertThat(answer.outcome())
                .isInstanceOfSatisfying(
                        Rejected.class,
                        refused -> {
                            assertThat(refused.code()).isEqualTo(Code.OVERLOADED);
                            assertThat(refused.retry()).isEqualTo(Retry.LATER);
                        });
    }

    @Test
    void anAnswerAlwaysFindsRoom() {
        // given
        adapter.received(N2, frame(forward(1)));
        adapter.received(N2, frame(forward(2)));

        // when
        Answer answer = new Answer(9, new Outcome.Unknown("as asked"));
        adapter.received(N2, frame(answer));

        // then
        assertThat(mailbox.pollCompletion()).isEqualTo(new Received(N2, answer));
    }

    @Test
    void aRequestThatTheLinkDoesNotTakeIsGivenBack() {
        // given
        PeerOutbox outbox = new PeerOutbox(links);
        links.full = true;

        // when
        outbox.add(new Send(N2, forward(7)));
        outbox.flush();

        // then
        assertThat(outbox.hasNotSent()).isTrue();
        assertThat(outbox.takeNotSent()).containsExactly(new NotSent(N2, 7, true));
        assertThat(outbox.takeNotSent()).isEmpty();
    }

    @Test
    void resultsOfAnySizeWaitForRoomAndArriveWhole() {
        PeerOutbox outbox = new PeerOutbox(links);
        List<Answer> answers = List.of(answer(1, 20_000_001), answer(4, 4 << 20), answer(2, 10));
        links.full = true;
        answers.forEach(answer -> outbox.add(new Send(N2, answer)));
        outbox.flush();

        links.full = false;
        while (outbox.hasBacklog()) {
            outbox.flush();
        }
        links.said.forEach(message -> adapter.received(N2, frame(message)));

        assertThat(mailbox.pollCompletion()).isEqualTo(new Received(N2, answers.get(0)));
        assertThat(mailbox.pollCompletion()).isEqualTo(new Received(N2, answers.get(1)));
        assertThat(mailbox.pollPeer()).isEqualTo(new Received(N2, answers.get(2)));
    }

    @Test
    void unsentResultsTakeLimitedMemory() {
        AnswerBacklog backlog = new AnswerBacklog(links, 1_000);
        backlog.add(N2, answer(1, 2_000));
        backlog.add(N2, answer(2, 2_000));
        assertThat(backlog.isCongested(N2)).isTrue();

        backlog.flush();

        assertThat(backlog.isCongested(N2)).isFalse();
        assertThat(links.said.getFirst()).isEqualTo(answer(1, 2_000));
        assertThat(((Answer) links.said.getLast()).outcome()).isInstanceOf(Outcome.Unknown.class);
    }

    @Test
    void partsOfDifferentResultsAreNeverJoined() {
        var first = AnswerParts.split(1, (Outcome.Applied) answer(1, 2 << 20).outcome());
        var second = AnswerParts.split(1, (Outcome.Applied) answer(2, 2 << 20).outcome());
        second.next();

        adapter.received(N2, frame(first.next()));
        adapter.received(N2, frame(second.next()));

        assertThat(mailbox.isEmpty()).isTrue();
    }

    @Test
    void anOversizedMessageIsDroppedAndOthersAreSent() {
        PeerOutbox outbox = new PeerOutbox(links);
        outbox.add(new Send(N2, new PeerMessage.Gossip(Bytes.wrap(new byte[100_000]))));
        outbox.add(new Send(N2, forward(7)));
        outbox.flush();

        assertThat(links.said).containsExactly(forward(7));
    }

    private static Answer answer(long id, int bytes) {
        byte[] result = new byte[bytes];
        new Random(id).nextBytes(result);
        return new Answer(
                id,
                new Outcome.Applied(
                        G1, new LogPosition(1, 2), 3, Outcome.Served.WRITTEN, Bytes.wrap(result)));
    }

    private static Forward forward(long id) {
        return new Forward(
                id, G1, RequestKind.WRITE, ReadLevel.LINEARIZABLE, 1_000_000, Bytes.EMPTY);
    }

    private static ByteBuffer frame(PeerMessage message) {
        ByteBuffer frame = ByteBuffer.allocate(PeerCodec.encodedBytes(message));
        PeerCodec.encode(message, frame);
        return frame.flip().position(Integer.BYTES).slice();
    }
}
