package dev.quorate.node;

import org.junit.jupiter.api.Tag;

/// [ThreeNodesTest] where UDP does not get through.
@Tag("full")
class ThreeNodesOverTcpTest extends ThreeNodesTest {
    @Override
    String transport() {
        return "tcp";
    }
}
