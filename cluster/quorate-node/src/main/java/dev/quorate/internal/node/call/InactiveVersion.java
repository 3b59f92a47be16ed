package dev.quorate.internal.node.call;

/// Ends a run that needs a version of a service which is not active yet. The call waits for it
/// without locks, and runs the body again.
public final class InactiveVersion extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String service;
    private final int version;
    private final boolean isWrite;

    InactiveVersion(String service, int version, boolean isWrite) {
        super(
                "this run has ended, to wait for version " + version + " of service " + service,
                null,
                false,
                false);
        this.service = service;
        this.version = version;
        this.isWrite = isWrite;
    }

    public void await(ClientNode node, long endNanos) {
        node.versions().awaitActive(service, version, isWrite, node.until(endNanos));
    }
}
