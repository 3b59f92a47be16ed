package dev.quorate.internal.transport;

import org.junit.jupiter.api.Tag;

/// [LinksContract] over TCP with TLS.
@Tag("full")
class TcpLinksTest extends LinksContract {
    TcpLinksTest() {
        super(TestCluster.Kind.TCP);
    }
}
