package dev.quorate.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.RequestId;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ResultBudgetTest {
    private static final GroupId G1 = new GroupId(1);
    private static final GroupId G2 = new GroupId(2);
    private static final long START = 10_000_000;
    private static final int COUNT_MAX = 1_000;

    private final ResultBudget budget = new ResultBudget();
    private final Map<GroupId, SessionTable> tables =
            Map.of(G1, new SessionTable(List.of()), G2, new SessionTable(List.of()));
    private long writes;

    /// Whether the write was admitted; then it is applied.
    private boolean write(
            GroupId group, boolean hasId, long nowMicros, long lifeMicros, int bytes) {
        SessionKey key = new SessionKey(7, 1, ++writes, hasId ? 0 : 1, nowMicros + lifeMicros);
        if (budget.refusal(group, key, COUNT_MAX, nowMicros) != null) {
            return false;
        }
        SessionTable table = tables.get(group);
        table.expire(nowMicros);
        table.begin(key);
        table.finish(key, Bytes.wrap(new byte[bytes]));
        budget.update(group, table.usage());
        return true;
    }

    private long fill(GroupId group, boolean hasId, int bytes) {
        return IntStream.range(0, 5_000)
                .filter(_ -> write(group, hasId, START, 1_000, bytes))
                .count();
    }

    @Test
    void requestIdsAreLimitedByBytesAndDoNotBlockSessions() {
        budget.limit(2 << 20);

        assertThat(fill(G1, true, 1024 - SessionTable.ROW_BYTES)).isEqualTo(2048);
        assertThat(fill(G2, true, 1024 - SessionTable.ROW_BYTES)).isEqualTo(64);
        assertThat(fill(G1, false, 8)).isEqualTo(COUNT_MAX);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aFullGroupServesAgainAfterItsResultsHaveExpired(boolean hasId) {
        budget.limit(2 << 20);
        fill(G1, hasId, 200);

        assertThat(write(G1, hasId, START + 1_000, 1_000, 8)).isFalse();
        assertThat(write(G1, hasId, START + 1_001, 1_000, 8)).isTrue();
        assertThat(tables.get(G1).size()).isEqualTo(1);
    }

    @Test
    void theExpiredResultsOfAnIdleGroupBlockNoOther() {
        budget.limit(2 << 20);
        fill(G1, true, 1_000);

        assertThat(IntStream.range(0, 1_000))
                .allMatch(_ -> write(G2, true, START + 2_000, 1_000, 1_000));
    }

    @Test
    void aSteadyRateContinuesBeyondTheLifeOfItsIds() {
        // a hundredth of the default budget, and of 1,000 writes per second
        budget.limit((512 << 20) / 100);

        for (long micros = START; micros < 4 * RequestId.VALID_MICROS; micros += 100_000) {
            assertThat(write(G1, true, micros, RequestId.VALID_MICROS, 32)).isTrue();
        }
        assertThat(tables.get(G1).size()).isEqualTo(18_001);
    }
}
