package dev.quorate.internal.listener.resp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.types.Bytes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Parsing of requests from pieces of bytes, and the errors for invalid ones.
class RequestParserTest {
    private static final int ARGUMENTS_MAX = 8;
    private static final int BYTES_MAX = 100;
    private static final String VALID =
            "*2|$3|GET|$1|a|*0|PING||*3|$3|SET|$0||$2|||".replace("|", "\r\n");

    @Test
    void requestsAreParsedFromArbitraryPieces() throws ProtocolException {
        for (int cut = 0; cut <= VALID.length(); cut++) {
            RequestParser parser = new RequestParser(ARGUMENTS_MAX, BYTES_MAX);
            ByteBuf in = Unpooled.buffer();
            List<List<String>> parsed = new ArrayList<>();
            for (String part : List.of(VALID.substring(0, cut), VALID.substring(cut))) {
                in.writeCharSequence(part, StandardCharsets.ISO_8859_1);
                drain(parser, in, parsed);
            }
            assertThat(parsed)
                    .as("cut at %s", cut)
                    .containsExactly(
                            List.of("GET", "a"),
                            List.of(),
                            List.of("PING"),
                            List.of(),
                            List.of("SET", "", "\r\n"));
            assertThat(parser.idle()).isTrue();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "*x, invalid multibulk length",
        "*536870913, invalid multibulk length",
        "*1|$-1, invalid bulk length",
        "*1|$536870913, invalid bulk length",
        "*1|$x, invalid bulk length",
        "*1|:1, 'expected ''$'', got '':'''",
        "*1|GET, 'expected ''$'', got ''G'''",
        "'PING \"a', unbalanced quotes in request",
        "'PING ''a''b', unbalanced quotes in request",
    })
    void invalidRequestsHaveTheErrorsOfRedis(String lines, String detail) {
        RequestParser parser = new RequestParser(ARGUMENTS_MAX, BYTES_MAX);
        ByteBuf in =
                Unpooled.copiedBuffer(
                        lines.replace("|", "\r\n") + "\r\n", StandardCharsets.US_ASCII);
        assertThatThrownBy(() -> parser.next(in))
                .isInstanceOf(ProtocolException.class)
                .hasMessage("ERR Protocol error: " + detail);
    }

    @Test
    void requestsAboveTheLimitsAreRefusedAtOnceAndSkipped() throws ProtocolException {
        String many = "*9|" + "$1|x|".repeat(9);
        String longest = "*3|$60|" + "x".repeat(60) + "|$41|" + "y".repeat(41) + "|$1|z|";
        String all = (many + longest + "*1|$4|PING|").replace("|", "\r\n");
        RequestParser parser = new RequestParser(ARGUMENTS_MAX, BYTES_MAX);
        ByteBuf in = Unpooled.buffer();
        List<List<String>> parsed = new ArrayList<>();
        for (int i = 0; i < all.length(); i++) {
            in.writeByte(all.charAt(i));
            drain(parser, in, parsed);
            assertThat(parsed.isEmpty()).isEqualTo(i < 3);
        }
        assertThat(parsed)
                .filteredOn(request -> !request.isEmpty())
                .containsExactly(
                        List.of("ERR request exceeds 8 arguments: divide it into smaller ones"),
                        List.of("ERR request exceeds 100 bytes: divide it into smaller ones"),
                        List.of("PING"));
    }

    @Test
    void linesAboveTheLimitAreRefused() {
        for (String start : List.of("*", "*1\r\n$", "x")) {
            RequestParser parser = new RequestParser(ARGUMENTS_MAX, BYTES_MAX);
            ByteBuf in =
                    Unpooled.copiedBuffer(start + "1".repeat(70_000), StandardCharsets.US_ASCII);
            assertThatThrownBy(() -> parser.next(in)).isInstanceOf(ProtocolException.class);
        }
    }

    @Test
    void inlineCommandsSupportQuotesAndEscapes() throws ProtocolException {
        RequestParser parser = new RequestParser(ARGUMENTS_MAX, BYTES_MAX);
        ByteBuf in =
                Unpooled.copiedBuffer(
                        "  set  'a b\\'' \"\\x41\\n\\\"\" \n", StandardCharsets.US_ASCII);
        List<List<String>> parsed = new ArrayList<>();
        drain(parser, in, parsed);
        assertThat(parsed).containsExactly(List.of("set", "a b'", "A\n\""));
    }

    @Test
    void mutatedBytesAreParsedOrRefused() {
        for (long seed = 1; seed <= 20_000; seed++) {
            Random random = new Random(seed);
            byte[] bytes = VALID.getBytes(StandardCharsets.ISO_8859_1);
            for (int i = random.nextInt(6); i >= 0; i--) {
                bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(256);
            }
            RequestParser parser = new RequestParser(ARGUMENTS_MAX, BYTES_MAX);
            ByteBuf in = Unpooled.wrappedBuffer(bytes);
            List<List<String>> parsed = new ArrayList<>();
            try {
                drain(parser, in, parsed);
            } catch (ProtocolException e) {
                assertThat(e).as("seed %s", seed).hasMessageStartingWith("ERR Protocol error: ");
            }
            assertThat(parsed.size()).as("seed %s", seed).isLessThan(bytes.length);
        }
    }

    private static void drain(RequestParser parser, ByteBuf in, List<List<String>> parsed)
            throws ProtocolException {
        while (true) {
            try {
                List<Bytes> request = parser.next(in);
                if (request == null) {
                    return;
                }
                parsed.add(request.stream().map(Bytes::toUtf8).toList());
            } catch (RequestTooLarge refused) {
                parsed.add(List.of(refused.getMessage()));
            }
        }
    }
}
