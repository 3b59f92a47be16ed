package dev.quorate.app;

import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// [RollingUpgradeIT] from each of the other releases. Each takes a minute.
@Tag("full")
class OlderRollingUpgradeIT {
    static Stream<ReleasedVersion> releases() {
        return Stream.of(ReleasedVersion.values()).filter(one -> one != ReleasedVersion.latest());
    }

    @ParameterizedTest
    @MethodSource("releases")
    void nothingIsLostAndNodesCanReturnUntilTheUpgradeIsFinalized(
            ReleasedVersion release, @TempDir Path directory) throws Exception {
        RollingUpgradeIT.upgradeFrom(release, directory);
    }
}
