package dev.quorate.internal.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.util.Version;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// An older Netty is named before it fails with missing classes.
class NettyVersionTest {
    @Test
    void theVersionOfTheBuildIsAccepted() {
        assertThat(NettyVersion.problem()).isEmpty();
    }

    /// Ratis and gRPC contain such a copy.
    @Test
    void aRenamedCopyOfAnOlderOneIsNoProblem() {
        assertThat(Version.identify().get("netty-codec-http2").artifactVersion()).startsWith("4.1");
        assertThat(NettyVersion.problem()).isEmpty();
    }

    @Test
    void anOlderOneIsNamedWithTheRemedy() {
        assertThat(
                        NettyVersion.problem(
                                Map.of(
                                        "netty-codec-quic", "4.2.18.Final",
                                        "netty-common", "4.1.121.Final")))
                .contains("netty-common", "4.1.121.Final", "netty.version");
        assertThat(NettyVersion.problem(Map.of("netty-common", "5.0.0.Alpha1"))).isEmpty();
    }
}
