package dev.quorate.internal.gather;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.ReadLevel;
import dev.quorate.query.QueryFailure;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class CallEndpointTest {
    private static final NodeId CALLER = new NodeId(1);
    private static final NodeId RECEIVER = new NodeId(2);
    private static final long SECOND = 1_000_000_000;
    private static final QueryLimits LIMITS = new QueryLimits(1, 0, 0, 16, 1 << 10, 10 * SECOND);

    private final CallEndpoint caller = new CallEndpoint(CALLER, LIMITS, 100);
    private final CallEndpoint receiver = new CallEndpoint(RECEIVER, LIMITS, 200);

    private List<CallEndpoint.Effect> toCaller(CallFrame frame) {
        return caller.step(
                0, new CallEndpoint.Input.Received(RECEIVER, CallFrame.decode(frame.encode())));
    }

    private static Bytes page(char content) {
        return Bytes.utf8(String.valueOf(content).repeat(16));
    }

    /// Rule Q6: links drop frames, and also carry Raft's appends.
    @Test
    void pagesArePulledWithinAWindowAndOnlyFromOneExecution() {
        caller.step(0, new CallEndpoint.Input.Begin(7, RECEIVER, Bytes.EMPTY, SECOND));
        assertThat(toCaller(new CallFrame.Head(7, 201, 17 * 16, Bytes.EMPTY))).hasSize(16);

        assertThat(toCaller(new CallFrame.Page(7, 999, 0, page('x')))).isEmpty();
        for (int page = 0; page < 16; page++) {
            toCaller(new CallFrame.Page(7, 201, page, page('a')));
            assertThat(toCaller(new CallFrame.Page(7, 201, page, page('a')))).isEmpty();
        }
        assertThat(toCaller(new CallFrame.Page(7, 201, 16, page('a'))))
                .containsExactly(
                        new CallEndpoint.Effect.Replied(7, 201, Bytes.utf8("a".repeat(17 * 16))));
    }

    /// Rule Q5: callers may die, and an interrupt would close Lucene's files.
    @Test
    void aRepeatedRequestRunsOnceAndEndsWhenItsCallerIsSilent() {
        var request =
                new CallEndpoint.Input.Received(
                        CALLER, new CallFrame.Head(7, CallFrame.REQUEST, 0, Bytes.EMPTY));
        assertThat(receiver.step(0, request))
                .containsExactly(new CallEndpoint.Effect.Requested(201, CALLER, Bytes.EMPTY));
        assertThat(receiver.step(SECOND, request)).isEmpty();

        assertThat(receiver.step(10 * SECOND, new CallEndpoint.Input.Tick())).isEmpty();
        assertThat(receiver.step(11 * SECOND, new CallEndpoint.Input.Tick()))
                .containsExactly(new CallEndpoint.Effect.Ended(201));
        assertThat(receiver.isIdle()).isTrue();
    }

    @Test
    void aReadMayRunAFunctionAndKeepItsViews() {
        var function = new QueryRequest.Named("f", 1, Bytes.EMPTY);
        var read = new QueryRequest.Read(List.of(), ReadLevel.LOCAL, 0, function, true);
        var request = new QueryRequest(1, 2, 3, 4, "", read);
        BytesWriter expected = new BytesWriter().i64(1).i64(2).i64(3).i64(4).text("").u8(0);
        expected.i32(0).u8(3).i64(0).u8(2).text("f").i32(1).i32(0);

        assertThat(request.encode()).isEqualTo(expected.finish());
        assertThat(QueryRequest.decode(request.encode())).isEqualTo(request);
    }

    @Test
    void damagedFramesAndRequestsAreRefusedWithATypedError() {
        Random random = new Random(1);
        var read =
                new QueryRequest.Read(
                        List.of(new QueryRequest.GroupPart(new GroupId(1), VShardSet.ALL, 5)),
                        new ReadLevel.Bounded(3),
                        0,
                        new QueryRequest.Named("f", 1, page('a')));
        Map<Bytes, Consumer<Bytes>> decoders =
                Map.of(
                        new CallFrame.Page(1, 2, 3, page('a')).encode(),
                        CallFrame::decode,
                        new QueryRequest(1, 2, 3, 4, "t", read).encode(),
                        QueryRequest::decode,
                        new QueryReply.Result(
                                        page('a'),
                                        0,
                                        List.of(),
                                        Map.of(new GroupId(1), QueryFailure.lost("x").outcome()))
                                .encode(),
                        QueryReply::decode);
        decoders.forEach((valid, decoder) -> {
            decoder.accept(valid);
            int refused = 0;
            for (int i = 0; i < 2_000; i++) {
                byte[] damaged = valid.toByteArray();
                damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
                try {
                    decoder.accept(Bytes.wrap(damaged));
                } catch (IllegalArgumentException _) {
                    refused++;
                }
            }
            assertThat(refused).isPositive();
        });
    }
}
