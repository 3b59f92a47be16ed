package dev.quorate.internal.service;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.StateMachine.Command;
import dev.quorate.api.StateMachine.QueryContext;
import dev.quorate.service.Counters;
import dev.quorate.types.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The trial of a command for a service that is over its budget.
class GrowthQueryTest {
    private static final QueryContext AT = new QueryContext(1, 1, 1, Long.MAX_VALUE);

    private final ServiceMachine machine = new ServiceMachine(List.of(Counters.named("a")));

    private static Bytes request(String key, long number) {
        return new ServiceRequest("a", key, Counters.NUMBER.encode(number)).encode(1);
    }

    private Bytes trial(String key, long number) {
        return machine.query(new GrowthQuery(false, request(key, number)).encode(), AT);
    }

    @Test
    void onlyACommandThatEnlargesItsKeyGrowsAndNoneIsApplied() {
        Bytes before = machine.apply(List.of(new Command(1, 1, request("k", 1)))).getFirst();

        assertThat(trial("new", 1)).isEqualTo(GrowthQuery.GROWS);
        assertThat(trial("k", 1)).isEqualTo(Bytes.EMPTY);
        assertThat(trial("refused", -1)).isEqualTo(Bytes.EMPTY);
        assertThat(machine.query(request("k", 0), AT)).isEqualTo(before);
    }
}
