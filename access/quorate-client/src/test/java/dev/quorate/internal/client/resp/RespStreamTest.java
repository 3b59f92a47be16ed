package dev.quorate.internal.client.resp;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.quorate.changes.FeedBytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RespStreamTest {
    private static final byte[] REPLIES =
            String.join(
                            "\r\n",
                            "%1",
                            "+proto",
                            ":3",
                            ">3",
                            "$7",
                            "q.reply",
                            ":7",
                            "*3",
                            "$4",
                            "ä\r\n",
                            "*0",
                            "_",
                            "-REFUSED NoCredit {\"missing\": 1}",
                            "$-1",
                            "")
                    .getBytes(UTF_8);

    private static List<RespValue> read(byte[] bytes, int pieceBytes) {
        RespStream stream = new RespStream();
        List<RespValue> all = new ArrayList<>();
        for (int at = 0; at < bytes.length; at += pieceBytes) {
            byte[] piece = Arrays.copyOfRange(bytes, at, Math.min(bytes.length, at + pieceBytes));
            stream.add(piece, piece.length);
            for (RespValue value = stream.next(); value != null; value = stream.next()) {
                all.add(value);
            }
        }
        return all;
    }

    @Test
    void aBinaryStreamHasLargeStringsAndOtherBytesBetweenItsReplies() {
        int length = 65 << 20;
        RespStream stream = RespStream.binary();
        for (String piece :
                List.of("\n\n+OK\r\nraw$2\r\nOK\r\n$" + length, "\r\n", "x".repeat(length))) {
            stream.add(piece.getBytes(UTF_8), piece.length());
        }
        byte[] raw = new byte[3];

        assertThat(stream.next()).isEqualTo(new RespValue.Text("OK"));
        assertThat(stream.take(raw, 0, 3)).isEqualTo(3);
        assertThat(raw).asString(UTF_8).isEqualTo("raw");
        assertThat(stream.next()).isEqualTo(new RespValue.Binary(FeedBytes.of("OK")));
        assertThat(stream.next()).isNull();
        stream.add("\r\n".getBytes(UTF_8), 2);
        assertThat(Objects.requireNonNull(stream.next()).textLength()).isEqualTo(length);
        assertThat(stream.available()).isZero();
    }

    @Test
    void repliesAreTheSameHoweverTheirBytesAreSplit() {
        RespValue nested =
                new RespValue.Items(
                        List.of(
                                new RespValue.Text("ä\r\n"),
                                new RespValue.Items(List.of()),
                                new RespValue.Nil()));
        for (int pieceBytes = 1; pieceBytes <= REPLIES.length; pieceBytes++) {
            assertThat(read(REPLIES, pieceBytes))
                    .containsExactly(
                            new RespValue.Items(
                                    List.of(new RespValue.Text("proto"), new RespValue.Int(3))),
                            new RespValue.Push(
                                    List.of(
                                            new RespValue.Text("q.reply"),
                                            new RespValue.Int(7),
                                            nested)),
                            new RespValue.Failure("REFUSED", "NoCredit {\"missing\": 1}"),
                            new RespValue.Nil());
        }
    }

    @Test
    void aLargeCommandIsReadBackInPieces() {
        String large = "é".repeat(1 << 20);
        assertThat(read(RespStream.encode(List.of("", large)), 1_000))
                .containsExactly(
                        new RespValue.Items(
                                List.of(new RespValue.Text(""), new RespValue.Text(large))));
    }

    @Test
    void anotherProtocolIsNamedAtItsFirstByte() {
        assertThatThrownBy(() -> read("H".getBytes(UTF_8), 1)).hasMessageContaining("not RESP");
    }

    @Test
    void damagedRepliesGiveValuesOrTheDocumentedException() {
        Random random = new Random(1);
        int refused = 0;
        for (int round = 0; round < 20_000; round++) {
            byte[] damaged = REPLIES.clone();
            damaged[random.nextInt(damaged.length)] = REPLIES[random.nextInt(damaged.length)];
            damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
            Throwable failure = catchThrowable(() -> read(damaged, 1 + random.nextInt(40)));
            if (failure != null) {
                assertThat(failure).as("round %d", round).isInstanceOf(IllegalStateException.class);
                refused++;
            }
        }
        assertThat(refused).isPositive();
    }
}
