package dev.quorate.internal.transport;

import org.junit.jupiter.api.Tag;

/// [BulkContract] over TCP with TLS.
@Tag("full")
class TcpBulkTest extends BulkContract {
    TcpBulkTest() {
        super(TestCluster.Kind.TCP);
    }
}
