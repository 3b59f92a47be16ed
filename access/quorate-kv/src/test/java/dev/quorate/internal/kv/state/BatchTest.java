package dev.quorate.internal.kv.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.command.ReplyCodec;
import dev.quorate.internal.kv.command.WriteCodec;
import dev.quorate.internal.kv.type.Elements;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.types.Bytes;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Pipelined writes in one entry have the results that they would have in entries of their own.
class BatchTest {
    private final TestMachine test = new TestMachine();

    private List<Reply> apply(List<KvWrite> writes) {
        return ((Reply.Sequence) test.write(new KvWrite.Batch(writes)))
                .items().stream()
                        .map(item -> ReplyCodec.decode(((Reply.Bulk) item).value()))
                        .toList();
    }

    private static KvWrite newHash(int number) {
        return new KvWrite.HashSet(
                Bytes.utf8("{k}" + number),
                List.of(Bytes.utf8("f"), Bytes.utf8("v")),
                false,
                KvWrite.Answer.NUMBER);
    }

    @Test
    void anErrorEndsOnlyItsOwnWrite() {
        assertThat(
                        apply(
                                List.of(
                                        newHash(1),
                                        new KvWrite.Increment(Bytes.utf8("{k}1"), 1),
                                        newHash(2))))
                .containsExactly(new Reply.Int(1), Elements.WRONG_TYPE, new Reply.Int(1));
    }

    @Test
    void aWriteThatFitsOnlyAnEntryOfItsOwnIsLeftWithoutEffect() {
        KvWrite largest =
                new KvWrite.Transaction(
                        List.of(),
                        IntStream.rangeClosed(1, 1024)
                                .<KvWrite.Step>mapToObj(i -> new KvWrite.Step.Change(newHash(i)))
                                .toList());

        assertThat(apply(List.of(newHash(0), largest, newHash(-1)))).hasSize(1);
        assertThat(test.read(new KvQuery.Size())).isEqualTo(new Reply.Int(1));
        assertThat(apply(List.of(largest, newHash(-1))))
                .singleElement()
                .isInstanceOf(Reply.Sequence.class);
        assertThat(test.read(new KvQuery.Size())).isEqualTo(new Reply.Int(1025));
    }

    @Test
    void largeRepliesEndABatch() {
        Bytes key = Bytes.utf8("k");
        test.write(
                new KvWrite.SetMany(
                        List.of(key, Bytes.wrap(new byte[500_000])), KvWrite.Condition.ALWAYS));
        assertThat(apply(List.of(new KvWrite.GetAndDelete(key), new KvWrite.Increment(key, 1))))
                .hasSize(1);
        assertThat(test.read(new KvQuery.Get(key))).isEqualTo(Reply.NIL);
    }

    @Test
    void aBatchNeedsVersionFour() {
        KvWrite batch = new KvWrite.Batch(List.of(newHash(1)));
        assertThat(WriteCodec.versionOf(WriteCodec.encode(batch, ClusterVersion.V4)))
                .isEqualTo(ClusterVersion.V4);
        assertThat(WriteCodec.versionOf(WriteCodec.encode(batch))).isEqualTo(WriteCodec.UNKNOWN);
    }
}
