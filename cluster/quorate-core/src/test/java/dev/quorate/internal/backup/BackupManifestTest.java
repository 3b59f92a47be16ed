package dev.quorate.internal.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.metadata.Founding;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BackupManifestTest {
    private static final List<String> FORMATS = List.of("service a");

    private final BackupManifest undivided =
            new BackupManifest(FORMATS, owners(4), List.of(new GroupId(3)), SavedMetadata.NONE);

    private static List<GroupId> owners(int groups) {
        return VShardId.all().stream().map(vshard -> Founding.groupOf(vshard, groups)).toList();
    }

    @Test
    void undividedDataNeedsAGroupWithTheSameVShards() {
        assertThat(undivided.refusal(FORMATS, owners(4))).isNull();
        assertThat(undivided.refusal(FORMATS, owners(2))).contains("with 4 groups");
        assertThat(undivided.refusal(FORMATS, owners(8))).contains("with 4 groups");
    }

    @Test
    void undividedDataIsLoadedFirst() {
        assertThat(undivided.rounds().getFirst()).containsExactly(new VShardId(2));
        assertThat(undivided.rounds().getLast()).hasSize(VShardId.COUNT - 1);
    }

    @Test
    void aMomentHasTheChangesOfTheCatalogUpToIt() {
        List<Bytes> all = Stream.of("checkpoint", "create", "alter").map(Bytes::utf8).toList();
        BackupManifest written =
                new BackupManifest(
                        FORMATS,
                        owners(4),
                        List.of(),
                        SavedMetadata.NONE.withCatalog(all),
                        new TreeMap<>(),
                        List.of(),
                        List.of(0L, 10L, 20L));
        BackupManifest segment = BackupManifest.decode(written.encode());
        List<Bytes> earlier = List.of(Bytes.utf8("replaced by the checkpoint"));

        assertThat(segment.catalogAt(9, earlier)).isNull();
        assertThat(segment.catalogAt(9, all.subList(0, 1))).isEqualTo(all.subList(0, 1));
        assertThat(segment.catalogAt(10, earlier)).isEqualTo(all.subList(0, 2));
        assertThat(segment.catalogAt(20, earlier)).isEqualTo(all);
        assertThat(undivided.catalogAt(20, earlier)).isEqualTo(earlier);
    }

    @Test
    void theTargetNeedsEveryFormat() {
        assertThat(undivided.refusal(List.of("service a", "service b"), owners(4))).isNull();
        assertThat(undivided.refusal(List.of("service b"), owners(4))).contains("needs service a");
    }
}
