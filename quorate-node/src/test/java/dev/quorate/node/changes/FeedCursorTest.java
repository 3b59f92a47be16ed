package dev.quorate.node.changes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.backup.RowChange;
import dev.quorate.changes.ChangesGoneException;
import dev.quorate.changes.FeedChange;
import dev.quorate.node.archive.ArchiveSegment;
import dev.quorate.node.archive.BackupCatalog;
import dev.quorate.node.objects.DirectoryStore;
import dev.quorate.node.objects.Keyring;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Rule A7: otherwise a reader would continue in the changes of another cluster.
class FeedCursorTest {
    private static final ChangeDecoder NO_KEYS =
            new ChangeDecoder() {
                @Override
                public List<FeedChange> changes(List<RowChange> rows) {
                    return List.of();
                }

                @Override
                public Iterator<FeedChange> keys(Iterable<Bytes> pieces) {
                    return Collections.emptyIterator();
                }

                @Override
                public Iterator<FeedChange> divided(Iterable<List<RowChange>> parts) {
                    return Collections.emptyIterator();
                }
            };

    @Test
    void aPositionFitsOnlyItsOwnHistory(@TempDir Path directory) throws IOException {
        BackupCatalog catalog = new BackupCatalog(new DirectoryStore(directory), Keyring.NONE);
        ArchiveSegment.Header header =
                new ArchiveSegment.Header(
                        10,
                        20,
                        "id",
                        "",
                        1,
                        1,
                        List.of(),
                        new ArchiveSegment.Link("cluster", 0, 10, List.of()));
        catalog.segments().offer("id", true);
        catalog.segments()
                .append(
                        new ArchiveSegment(
                                header,
                                List.of(),
                                List.of(new RowChange(15, Bytes.utf8("row"), null))));
        BiFunction<Long, Long, FeedCursor> in =
                (micros, history) ->
                        new FeedCursor(
                                catalog,
                                NO_KEYS,
                                new FeedPosition(micros, "", 0, 0, 0, history),
                                true,
                                1);

        assertThat(in.apply(12L, header.history()).next(20)).isNotNull();
        assertThatThrownBy(() -> in.apply(12L, header.history() + 2).next(20))
                .isInstanceOf(ChangesGoneException.class)
                .hasMessageContaining("another history");
        assertThatThrownBy(() -> in.apply(10L, header.history()).next(20))
                .as("the segment that the reader has got last cannot be checked")
                .isInstanceOf(ChangesGoneException.class);
    }
}
