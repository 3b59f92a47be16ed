package dev.quorate.app.output;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.admin.http.ChecksDocument.CheckedGroup;
import java.util.List;
import org.junit.jupiter.api.Test;

class CheckReportTest {
    @Test
    void aSingleReplicaIsNotCalledEqual() {
        assertThat(tableOf(List.of(1L))).contains("Nothing was compared");
        assertThat(tableOf(List.of(1L, 2L))).contains("The replicas are equal.");
    }

    private static String tableOf(List<Long> nodes) {
        CheckedGroup group =
                new CheckedGroup(
                        1, "equal", 1L, nodes, "", 7, true, nodes, List.of(), List.of(), null);
        return new CheckReport(List.of(group), List.of()).table();
    }
}
