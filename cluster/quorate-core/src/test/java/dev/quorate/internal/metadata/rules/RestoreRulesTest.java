package dev.quorate.internal.metadata.rules;

import static dev.quorate.internal.metadata.Samples.applied;
import static dev.quorate.internal.metadata.Samples.codeAt;
import static dev.quorate.internal.metadata.Samples.g;
import static dev.quorate.internal.metadata.Samples.node;
import static dev.quorate.internal.metadata.Samples.v;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.metadata.Founding;
import dev.quorate.metadata.GroupMerge;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataOutcome.Code;
import dev.quorate.metadata.MetadataState;
import dev.quorate.metadata.RestoreState;
import dev.quorate.metadata.RestoreState.Stage;
import dev.quorate.metadata.RestoreStep;
import dev.quorate.metadata.VShardMove;
import dev.quorate.metadata.VersionRange;
import dev.quorate.types.ClusterId;
import java.util.List;
import org.junit.jupiter.api.Test;

public class RestoreRulesTest {
    private static final MetadataEntry MOVE = new VShardMove.Prepare(v(0), g(1), g(2), 1);
    private static final RestoreStep BEGIN =
            new RestoreStep(new RestoreState("b", 0, Stage.CLOSING));

    private final MetadataState closing = applied(cluster(ClusterVersion.V4), BEGIN);
    private final RestoreState restore = RestoreState.in(closing.view().settings());

    public static MetadataState cluster(int version) {
        return applied(
                MetadataState.EMPTY,
                Founding.batch(
                        new ClusterId(1, 2),
                        List.of(node(1).withWire(new VersionRange(1, version))),
                        2,
                        1));
    }

    private RestoreStep to(Stage stage) {
        return new RestoreStep(restore.at(stage));
    }

    @Test
    void movesAndRestoresExcludeEachOther() {
        assertThat(restore.number()).isEqualTo(closing.index());
        for (MetadataEntry other : List.of(MOVE, BEGIN, new GroupMerge.Begin(g(1), g(2)))) {
            assertThat(codeAt(closing, 1, other)).isEqualTo(Code.CONFLICT);
            assertThat(codeAt(applied(cluster(ClusterVersion.V4), other), 1, BEGIN))
                    .isEqualTo(Code.CONFLICT);
        }
        MetadataState done = applied(applied(closing, to(Stage.LOADING)), to(Stage.DONE));
        assertThat(codeAt(done, 1, to(Stage.DONE))).isNull();
        assertThat(codeAt(done, 1, to(Stage.LOADING))).isEqualTo(Code.CONFLICT);
        assertThat(codeAt(done, 1, MOVE)).isNull();
    }

    @Test
    void aCancelledRestoreNeverEndsAsDone() {
        MetadataState cancelling =
                applied(applied(closing, to(Stage.LOADING)), to(Stage.CANCELLING));
        assertThat(codeAt(cancelling, 1, to(Stage.DONE))).isEqualTo(Code.CONFLICT);
        assertThat(codeAt(applied(cancelling, to(Stage.CANCELLED)), 1, to(Stage.DONE)))
                .isEqualTo(Code.CONFLICT);
    }

    @Test
    void entriesOfVersionThreeKeepTheirMeaning() {
        MetadataState old =
                applied(
                        cluster(ClusterVersion.V3),
                        new MetadataEntry.SetClusterSetting("cluster.restoring", "b 7"));
        assertThat(RestoreState.in(old.view().settings()))
                .isEqualTo(new RestoreState("b", 7, Stage.LOADING));
        assertThat(codeAt(old, 1, MOVE)).isNull();
    }
}
