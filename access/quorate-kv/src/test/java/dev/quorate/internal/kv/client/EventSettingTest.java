package dev.quorate.internal.kv.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.internal.kv.server.Client;
import dev.quorate.internal.kv.server.RunningServer;
import dev.quorate.internal.listener.client.ListenerOptions;
import dev.quorate.internal.listener.client.SettingStore;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class EventSettingTest {
    private static final String GET = "CONFIG GET notify-keyspace-events";

    private final ListenerOptions options =
            ListenerOptions.at("127.0.0.1", 0).withSettings(SettingStore.inMemory());

    @RegisterExtension private final RunningServer running = new RunningServer(options);

    @Test
    void runningAndLaterServersGetTheSetting() throws IOException {
        Client earlier = running.connect(running.start(options));

        assertThat(running.connect().call("CONFIG SET notify-keyspace-events Ex")).isEqualTo("+OK");

        assertThat(running.connect(running.start(options)).call(GET)).endsWith("xE]");
        await().until(() -> earlier.call(GET).endsWith("xE]"));
    }

    @Test
    void aChangeThatIsNotStoredIsAnError() throws IOException {
        SettingStore unreachable =
                new SettingStore() {
                    @Override
                    public String get(String name) {
                        return "no letters";
                    }

                    @Override
                    public void set(String name, String value) {
                        throw new IllegalStateException("no quorum");
                    }
                };
        Client client = running.connect(running.start(options.withSettings(unreachable)));

        assertThat(client.call("CONFIG SET notify-keyspace-events Ex"))
                .startsWith("-UNKNOWN")
                .contains("no quorum");
        assertThat(client.call(GET)).isEqualTo("[notify-keyspace-events, ]");
    }
}
