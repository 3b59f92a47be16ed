package dev.quorate.internal.transport.failure;

import org.jspecify.annotations.Nullable;

/// Reason for which one node refuses another: the application code of a QUIC connection close.
///
/// The numbers are part of the wire format and never change.
public enum RefusalCode {
    /// Not a refusal: the connection was closed on purpose.
    CLOSED(0),
    /// No common protocol version.
    PROTOCOL(0x101),
    /// The peer belongs to another cluster.
    CLUSTER(0x102),
    /// The certificate chain does not lead to a trusted root, or is expired.
    UNTRUSTED(0x103),
    /// The certificate contains no node name, or an unexpected one.
    NAME(0x104),
    /// The node is unknown or was revoked.
    UNKNOWN_NODE(0x105),
    /// The key differs from the one pinned to the node.
    WRONG_KEY(0x106),
    /// The boot epoch is lower than an earlier one, or used by two processes.
    ROLLBACK(0x107),
    /// The peer violated the protocol.
    PROTOCOL_ERROR(0x108),
    /// Hello did not arrive in time.
    TIMEOUT(0x109),
    /// Too many connections.
    BUSY(0x10a),
    /// Replaced by a newer connection, or the node is not a peer any more.
    REPLACED(0x10b),
    /// Internal error of the refusing node.
    INTERNAL(0x10c),
    /// The node was permanently removed from the cluster.
    REMOVED(0x10d),
    /// The node has lost data that it had reported as durable, and must not continue.
    DATA_LOST(0x10e);

    private final int number;

    RefusalCode(int number) {
        this.number = number;
    }

    /// Whether the refusal is permanent, so that the refused node need not retry.
    public boolean isForEver() {
        return this == REMOVED || this == DATA_LOST;
    }

    /// The code in the wire format.
    public int number() {
        return number;
    }

    /// The meaning of a code; null if this version does not know it.
    public static @Nullable RefusalCode of(int number) {
        for (RefusalCode code : values()) {
            if (code.number == number) {
                return code;
            }
        }
        return null;
    }
}
