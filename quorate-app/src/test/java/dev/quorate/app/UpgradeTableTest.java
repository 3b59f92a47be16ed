package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.app.cli.UpgradeCommand;
import dev.quorate.internal.admin.http.UpgradeService.Support;
import dev.quorate.internal.admin.http.UpgradeService.UpgradeDocument;
import java.util.List;
import org.junit.jupiter.api.Test;

/// `quorate upgrade status` says whether nodes can return to their previous build.
class UpgradeTableTest {
    private static final Support OLD = new Support(1, 1, 1);
    private static final Support NEW = new Support(2, 1, 2);

    @Test
    void theWayBackIsOpenUntilTheUpgradeIsFinalized() {
        assertThat(table(1, 1, "auto", OLD, NEW))
                .contains("1     0.1.0  versions 1 to 1", "2     ?      versions 1 to 2")
                .contains("Some nodes support more");
        assertThat(table(1, 2, "manual", NEW))
                .contains("until `quorate upgrade finalize`, each can return");
        assertThat(table(1, 2, "auto", NEW)).contains("version 2: it will be used in a moment");
        assertThat(table(2, 2, "auto", NEW)).contains("There is nothing to finalize");
    }

    private static String table(int version, int reachable, String finalizes, Support... nodes) {
        return UpgradeCommand.table(
                List.of(
                        new UpgradeDocument(
                                1, "0.1.0", version, reachable, finalizes, List.of(nodes))));
    }
}
