package dev.quorate.internal.kv.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.internal.listener.topology.ListenerRole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;

class TcpKeepaliveTest {
    @RegisterExtension private final RunningServer running = new RunningServer(ListenerRole.PLAIN);

    @Test
    @EnabledOnOs(OS.LINUX)
    void theKernelProbesASilentClientWithinAMinute() throws IOException {
        running.connect().call("PING");

        List<Duration> timers = await().until(this::keepaliveTimers, found -> !found.isEmpty());

        assertThat(timers.getFirst()).isLessThanOrEqualTo(Duration.ofMinutes(1));
    }

    /// Of the server's established sockets; the kernel counts hundredths of a second.
    private List<Duration> keepaliveTimers() throws IOException {
        Pattern socket =
                Pattern.compile(
                        ":%04X \\S+ 01 \\S+ 02:(\\w+)"
                                .formatted(running.server().address().getPort()));
        List<Duration> timers = new ArrayList<>();
        for (Path table : List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"))) {
            socket.matcher(Files.exists(table) ? Files.readString(table) : "")
                    .results()
                    .forEach(found ->
                            timers.add(Duration.ofMillis(10 * Long.parseLong(found.group(1), 16))));
        }
        return timers;
    }
}
