package dev.quorate.service;

import dev.quorate.internal.service.DataVersion;
import dev.quorate.internal.types.ClusterVersion;

/// The values of [DataVersion] in the logs of each cluster version from 4 on.
public final class OldFields {
    private OldFields() {}

    public static int of(int serviceVersion, int clusterVersion) {
        return switch (clusterVersion) {
            case ClusterVersion.V4 -> serviceVersion;
            case ClusterVersion.V5 -> serviceVersion | 0x4000_0000;
            case ClusterVersion.V6 -> serviceVersion | 0x5000_0000;
            default -> DataVersion.of(serviceVersion);
        };
    }
}
