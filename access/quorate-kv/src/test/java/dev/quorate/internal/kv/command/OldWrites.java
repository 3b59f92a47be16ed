package dev.quorate.internal.kv.command;

import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.types.Bytes;

/// Writes as the logs of each cluster version have them.
public final class OldWrites {
    private OldWrites() {}

    /// Below version 4, the header names no version.
    public static Bytes encode(KvWrite write, int clusterVersion) {
        return clusterVersion < ClusterVersion.V4
                ? WriteCodec.encode(write)
                : WriteCodec.encode(write, clusterVersion);
    }
}
