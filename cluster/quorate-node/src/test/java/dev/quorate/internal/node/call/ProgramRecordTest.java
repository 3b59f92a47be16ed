package dev.quorate.internal.node.call;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.entity.Entity;
import dev.quorate.internal.entity.EntityType;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// Rules V6 and V7, where retirements and restores meet backfills.
class ProgramRecordTest {
    private static final List<Long> MEMBERS = List.of(1L);
    private static final ProgramRecord.Step SPLIT = ProgramRecord.Step.backfill("user", "split");
    private static final ProgramRecord.Step NAME = ProgramRecord.Step.field("user", "value.name");
    private static final BackfillProgress ENDED = BackfillProgress.of(BackfillProgress.State.ENDED);
    private static final EntityType USER = Entity.of("user", 0L).backfill("split", _ -> {}).type();

    private static ProgramRecord.Program program(
            Set<ProgramRecord.Step> steps, Set<ProgramRecord.Step> required) {
        return new ProgramRecord.Program(Set.of("user"), new TreeSet<>(steps), required, Set.of());
    }

    @Test
    void aRetiredFieldStaysUntilTheBackfillsOfItsTypeHaveEnded() {
        ProgramRecord started =
                ProgramRecord.NONE.started(1, program(Set.of(SPLIT, NAME), Set.of()), MEMBERS);

        assertThat(started.dropping(List.of(NAME), MEMBERS).dropped()).isEmpty();
        assertThat(started.with(SPLIT, ENDED).dropping(List.of(NAME), MEMBERS).dropped())
                .containsExactly(NAME);
    }

    @Test
    void aRestoreRepeatsABackfillUnlessAProgramHasRequiredIt() {
        ProgramRecord.Program filling = program(Set.of(SPLIT), Set.of());
        ProgramRecord target = ProgramRecord.NONE.started(1, filling, MEMBERS);
        ProgramRecord ended = target.with(SPLIT, ENDED);
        ProgramRecord required = ended.started(1, program(Set.of(), Set.of(SPLIT)), MEMBERS);

        assertThat(target.restoring(carried(ended), filling, MEMBERS).due(USER, MEMBERS))
                .isEqualTo(SPLIT);
        assertThat(target.restoring(carried(required), filling, MEMBERS).due(USER, MEMBERS))
                .isNull();
        assertThat(carried(required).passed(program(Set.of(), Set.of()))).hasSize(1);
    }

    private static ProgramRecord carried(ProgramRecord source) {
        return ProgramRecord.decode(source.forBackup().encode());
    }
}
