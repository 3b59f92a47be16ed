package dev.quorate.app;

import dev.quorate.types.ClusterVersion;
import java.io.IOException;

/// The releases with which the current build must be compatible.
enum ReleasedVersion {
    FIRST("2184bf9", ClusterVersion.V1),
    SECOND("24ff7e1", ClusterVersion.V3),
    THIRD("acc500d9", ClusterVersion.V4),
    FOURTH("9b7c3332", ClusterVersion.V5),
    FIFTH("07d06c34", ClusterVersion.V6),
    SIXTH("807f8c23", ClusterVersion.V7);

    private final String commit;
    private final int clusterVersion;

    ReleasedVersion(String commit, int clusterVersion) {
        this.commit = commit;
        this.clusterVersion = clusterVersion;
    }

    static ReleasedVersion latest() {
        return values()[values().length - 1];
    }

    ReleasedProgram program() throws IOException {
        return ReleasedProgram.build(commit);
    }

    /// The newest cluster version that the release supports.
    int clusterVersion() {
        return clusterVersion;
    }

    @Override
    public String toString() {
        return commit;
    }
}
