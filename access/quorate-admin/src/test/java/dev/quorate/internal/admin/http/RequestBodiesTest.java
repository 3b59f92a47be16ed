package dev.quorate.internal.admin.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.internal.admin.http.AdminRequests.GroupConditions;
import dev.quorate.internal.admin.http.AdminRequests.RebalanceMode;
import dev.quorate.internal.admin.http.AdminRequests.RepairSelection;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class RequestBodiesTest {
    @Test
    void aMisspeltOrMissingFieldIsRefused() {
        assertThatThrownBy(() ->
                        ReportJson.readRequest("{\"condition\":\"zone=a\"}", GroupConditions.class))
                .hasMessageContaining("\"condition\"");
        assertThatThrownBy(() -> ReportJson.readRequest("{}", RebalanceMode.class))
                .isInstanceOf(IOException.class);
    }

    @Test
    void idsMayBeWrittenAsTheyArePrinted() throws IOException {
        assertThat(
                        ReportJson.readRequest(
                                "{\"groups\":[\"g2\",3],\"from\":\"n1\"}", RepairSelection.class))
                .isEqualTo(new RepairSelection(List.of(2L, 3L), 1L));
        assertThatThrownBy(() -> ReportJson.readRequest("{\"from\":\"g1\"}", RepairSelection.class))
                .hasMessageContaining("not a node id");
    }

    @Test
    void onlyAnEmptyTextClearsConstraints() throws IOException {
        assertThat(ReportJson.readRequest("{\"conditions\":\"\"}", GroupConditions.class).text())
                .isEmpty();
        for (String body :
                List.of(
                        "{}",
                        "{\"group\":1}",
                        "{\"conditions\":null}",
                        "{\"conditions\":\"\"}{\"group\":1}",
                        "{\"conditions\":\"zone=a\",\"conditions\":\"\"}")) {
            assertThatThrownBy(
                            () -> ReportJson.readRequest(body, GroupConditions.class).text(),
                            "%s",
                            body)
                    .isInstanceOf(IOException.class);
        }
    }

    @Test
    void aTextWithAControlCharacterIsRefused() {
        assertThatThrownBy(() ->
                        ReportJson.readRequest(
                                "{\"directory\":\"/a\\nb\"}", AdminRequests.BackupTarget.class))
                .hasMessageContaining("line break");
    }
}
