package dev.quorate.internal.transport;

import org.junit.jupiter.api.Tag;

/// [BulkContract] over QUIC.
@Tag("full")
class QuicBulkTest extends BulkContract {
    QuicBulkTest() {
        super(TestCluster.Kind.QUIC);
    }
}
