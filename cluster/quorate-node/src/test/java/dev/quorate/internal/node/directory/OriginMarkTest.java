package dev.quorate.internal.node.directory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.enrolment.Renaming;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OriginMarkTest {
    private static final OriginMark SAVED = new OriginMark("2", "q3", "boot", "sdb");

    @Test
    void aRebootOrANewContainerKeepsTheDirectory() {
        assertThat(
                        List.of(
                                new OriginMark("2", "q3", "later", "sdc"),
                                new OriginMark("2", "f00d", "boot", "sdb")))
                .allMatch(SAVED::isSame);
    }

    @Test
    void copiedFilesAndClonedVolumesAreOtherDirectories() {
        assertThat(
                        List.of(
                                new OriginMark("7", "q3", "boot", "sdb"),
                                new OriginMark("2", "q3", "boot", "sdc"),
                                new OriginMark("2", "q4", "other", "sdb")))
                .noneMatch(SAVED::isSame);
    }

    @Test
    void aDirectoryWithoutAMarkIsRefusedWhileItsNameIsThatOfAFounder(@TempDir Path root)
            throws IOException {
        Renaming renaming = new Renaming("q3:7400", "q4:7400", OriginMark.compare(root));

        assertThat(renaming.verdict(List.of("q3:7400"), "")).isEqualTo(Renaming.Verdict.REFUSE);
        assertThat(renaming.verdict(List.of("q3:7400"), "q2:7400"))
                .isEqualTo(Renaming.Verdict.REFUSE);
        assertThat(renaming.verdict(List.of("q3:7400"), "any")).isEqualTo(Renaming.Verdict.START);
        assertThat(renaming.verdict(List.of("q4:7400"), "")).isEqualTo(Renaming.Verdict.START);
    }
}
