package dev.quorate.internal.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.metadata.ClusterSettings;
import dev.quorate.internal.metadata.IssuedNumbers;
import dev.quorate.internal.metadata.MetadataCodec;
import dev.quorate.internal.metadata.RevivedUsers;
import dev.quorate.internal.metadata.ServiceVersions;
import dev.quorate.internal.metadata.TaskPause;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.metadata.CatalogChange;
import dev.quorate.metadata.CatalogEntry;
import dev.quorate.metadata.CatalogHistory;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataOutcome;
import dev.quorate.metadata.MetadataState;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.RegistryChange;
import dev.quorate.metadata.RegistryKey;
import dev.quorate.metadata.RestoreState;
import dev.quorate.metadata.RestoreStep;
import dev.quorate.types.Bytes;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MetadataRestoreTest {
    private final Zero old = new Zero();
    private final Zero fresh = new Zero();

    private static final class Zero {
        private MetadataState state = MetadataState.EMPTY;

        Zero() {
            while (view().version() < ClusterVersion.V4) {
                assertThat(
                                apply(
                                        new MetadataEntry.ClusterVersionBump(
                                                view().version(), view().version() + 1)))
                        .isTrue();
            }
        }

        MetadataView view() {
            return state.view();
        }

        boolean apply(MetadataEntry entry) {
            MetadataState.Step step =
                    state.apply(
                            state.index() + 1,
                            1,
                            MetadataCodec.decode(MetadataCodec.encode(entry)));
            state = step.state();
            return step.outcome() instanceof MetadataOutcome.Applied;
        }

        void issue(String sequence, long last) {
            apply(
                    new RegistryChange.Put(
                            new RegistryKey(IssuedNumbers.SEQUENCE, sequence, ""),
                            Bytes.utf8(Long.toString(last)),
                            null,
                            RegistryChange.ANY));
        }

        RestoreState begin() {
            apply(new RestoreStep(new RestoreState("b", 0, RestoreState.Stage.CLOSING)));
            RestoreState loading = new RestoreState("b", state.index(), RestoreState.Stage.LOADING);
            apply(new RestoreStep(loading));
            return loading;
        }

        /// Each entry comes from a new driver, and arrives twice.
        void restore(SavedMetadata saved) {
            RestoreState loading = begin();
            for (MetadataEntry next;
                    (next = new MetadataRestore(saved).next(view(), loading)) != null; ) {
                assertThat(apply(next)).isTrue();
                assertThat(apply(next)).isFalse();
            }
        }
    }

    private static MetadataEntry ddl(String text) {
        return new MetadataEntry.CatalogDdl(Bytes.utf8(text));
    }

    private SavedMetadata saved() {
        return BackupManifest.decode(
                        new BackupManifest(
                                        List.of(),
                                        List.of(),
                                        List.of(),
                                        SavedMetadata.of(old.view()))
                                .encode())
                .metadata();
    }

    @Test
    void aBackupNeedsOnlyWhatItsClusterHasUsedOrRestored() {
        List<String> declared =
                List.of(
                        "entities",
                        "entity a",
                        "entity a in version 2",
                        "entity a in version 3",
                        "entity b",
                        "service c",
                        "service c in version 2");
        old.apply(Objects.requireNonNull(new ServiceVersions(old.view()).activation("a", 2)));
        fresh.apply(new RestoreStep(fresh.begin().at(RestoreState.Stage.DONE)));

        assertThat(BackupManifest.usedIn(old.view(), declared))
                .containsExactly("entities", "entity a", "entity a in version 2", "service c");
        assertThat(BackupManifest.usedIn(fresh.view(), declared)).isEqualTo(declared);
    }

    @Test
    void appliersGetTheCheckpointAndEachChangeOnceWithoutTheGuards() {
        MetadataEntry batch =
                new MetadataEntry.Batch(
                        List.of(
                                ddl("b"),
                                new MetadataEntry.CatalogDdlAudited(
                                        Bytes.utf8("c"),
                                        new CatalogChange.Author("1", "ada", "alter"))));
        old.apply(ddl("a"));
        old.apply(new CatalogEntry.Checkpoint(old.state.index(), Bytes.utf8("A")));
        old.apply(batch);
        old.apply(ddl("d"));

        fresh.restore(saved());

        CatalogHistory history = fresh.view().catalog();
        assertThat(history.checkpoint().toUtf8()).isEqualTo("A");
        assertThat(history.begins())
                .isGreaterThan(RestoreState.in(fresh.view().settings()).number() + 1);
        assertThat(history.entriesAfter(0).stream().map(one -> MetadataCodec.decode(one.data())))
                .containsExactly(batch, ddl("d"));
    }

    @Test
    void aBeginningOfTheCatalogIsCompletedAndAnotherCatalogDoesNotFit() {
        old.apply(ddl("system tables"));
        old.apply(ddl("orders"));
        fresh.apply(ddl("system tables"));
        Zero other = new Zero();
        other.apply(ddl("people"));

        fresh.restore(saved());

        assertThat(SavedMetadata.of(fresh.view()).catalog()).isEqualTo(saved().catalog());
        assertThat(new MetadataRestore(saved()).fits(other.view())).isFalse();
    }

    @Test
    void noNumberGoesBackAndSettingsOfTheClusterStayBehind() {
        for (int i = 0; i < 100; i++) {
            old.issue("s" + i, 500);
        }
        old.apply(new MetadataEntry.SurrogateAlloc(0, 70));
        List.of("colour", ClusterSettings.CONSTRAINTS, ClusterSettings.ADMIN_USER + "ada")
                .forEach(name -> old.apply(new MetadataEntry.SetClusterSetting(name, "x")));
        fresh.issue("s1", 900);

        fresh.restore(saved());

        assertThat(
                        Stream.of("s1", "s99", "new")
                                .map(name -> IssuedNumbers.last(fresh.view(), name)))
                .containsExactly(900L, 500L, 0L);
        assertThat(fresh.view().surrogateHighWater()).isEqualTo(70);
        assertThat(IssuedNumbers.lastToken(fresh.view())).isGreaterThanOrEqualTo(old.state.index());
        assertThat(fresh.view().settings())
                .containsKey("colour")
                .doesNotContainKeys(
                        ClusterSettings.CONSTRAINTS, ClusterSettings.ADMIN_USER + "ada");
    }

    @Test
    void theRestoreOfALaterMomentSkipsNumbersOfAllSequences() {
        fresh.restore(saved().skippingNumbers(0));

        assertThat(IssuedNumbers.last(fresh.view(), "begun later")).isEqualTo(IssuedNumbers.GAP);
    }

    @Test
    void pausedClassesOfTasksStayPaused() {
        List.of(
                        TaskPause.ofClass("Charge"),
                        TaskPause.ofClass("Mail"),
                        TaskPause.endOfClass("Mail"))
                .forEach(old::apply);

        fresh.restore(saved());

        assertThat(TaskPause.classesIn(fresh.view())).containsExactly("Charge");
    }

    @Test
    void usersThatARecoveryMayHaveRevivedStayReported() {
        old.apply(new MetadataEntry.SetClusterSetting(RevivedUsers.SETTING, "*"));
        fresh.apply(new MetadataEntry.SetClusterSetting(ClusterSettings.ADMIN_USER + "ada", "x"));

        fresh.restore(saved());

        assertThat(RevivedUsers.in(fresh.view().settings())).contains(RevivedUsers.ADMIN + "ada");
    }

    @Test
    void aBackupThatIsRestoredAgainContinuesAboveItsFirstCopy() {
        long micros =
                ChronoUnit.MICROS.between(Instant.EPOCH, Instant.parse("2030-01-01T00:00:00Z"));
        fresh.restore(saved().skippingNumbers(micros));
        fresh.issue("s", IssuedNumbers.last(fresh.view(), "s") + 1_000);
        Zero again = new Zero();

        again.restore(saved().skippingNumbers(micros + 1_000_000));

        assertThat(IssuedNumbers.last(again.view(), "s"))
                .isGreaterThan(IssuedNumbers.last(fresh.view(), "s"));
        assertThat(IssuedNumbers.lastToken(again.view()))
                .isGreaterThan(IssuedNumbers.lastToken(fresh.view()));
        assertThat(again.view().surrogateHighWater())
                .isGreaterThan(fresh.view().surrogateHighWater());
    }

    @Test
    void eachRestoreOfARestoredClusterAddsOneGapToItsTokens() {
        Zero last = old;
        for (int restores = 1; restores <= 5; restores++) {
            Zero next = new Zero();
            next.restore(SavedMetadata.of(last.view()).skippingNumbers(0));

            assertThat(IssuedNumbers.lastToken(next.view()) - IssuedNumbers.lastToken(last.view()))
                    .isBetween(IssuedNumbers.GAP, IssuedNumbers.GAP + 100);
            last = next;
        }
    }

    @Test
    void anEntryThatArrivesAfterTheCancellationIsRejected() {
        old.apply(ddl("a"));
        RestoreState loading = fresh.begin();
        MetadataEntry late = new MetadataRestore(saved()).next(fresh.view(), loading);
        fresh.apply(new RestoreStep(loading.at(RestoreState.Stage.CANCELLING)));

        assertThat(fresh.apply(late)).isFalse();
    }
}
