package dev.quorate.app.redisdata;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.app.redisdata.RedisEndpoint.Secrets;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Passwords in files and URLs.
class RedisEndpointTest {
    @Test
    void aPasswordFileOfAnotherEncodingIsRefused(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("password");
        Secrets secrets = new Secrets(file, null, null, null);
        for (Charset charset : List.of(UTF_16, UTF_16LE, ISO_8859_1)) {
            Files.writeString(file, "sésame\r\n", charset);
            assertThatThrownBy(() -> RedisEndpoint.parse("127.0.0.1:1", secrets))
                    .hasMessage(file + " line 1 is not UTF-8 text: save the file as UTF-8.");
        }
    }

    @Test
    void aPasswordInAUrlMayBeAnyBytes() throws IOException {
        Secrets none = new Secrets(null, null, null, null);
        assertThat(RedisEndpoint.parse("redis://:é%C3%A9%FF@127.0.0.1:1", none).password())
                .isEqualTo(Bytes.wrap(new byte[] {-61, -87, -61, -87, -1}));
    }
}
