package dev.quorate.internal.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.api.NotYet;
import dev.quorate.api.StateMachine;
import dev.quorate.api.StateMachine.Command;
import dev.quorate.api.StateMachine.QueryContext;
import dev.quorate.api.StateMachineFactory;
import dev.quorate.api.UnknownCommand;
import dev.quorate.internal.effect.EffectCommands;
import dev.quorate.service.Change;
import dev.quorate.service.Counters;
import dev.quorate.service.Services;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Several services in one group: commands, saved states, watchers.
class ServiceMachineTest {
    private static final GroupId G1 = new GroupId(1);

    private final Services both = Services.of(Counters.named("a"), Counters.named("b"));
    private final StateMachine machine = both.open(G1);

    @Test
    void servicesAndKeysAreIndependent() {
        assertThat(number(apply(1, "a", "k", 3))).isEqualTo(3);
        assertThat(number(apply(2, "b", "k", 4))).isEqualTo(4);
        assertThat(number(apply(3, "a", "k", 5))).isEqualTo(8);
        assertThat(number(apply(4, "a", "other", 1))).isEqualTo(1);
        assertThat(number(query("a", "k", 0))).isEqualTo(8);
        assertThatThrownBy(() -> query("a", "k", 9)).isInstanceOf(NotYet.class);
    }

    /// Otherwise one mistaken start with entities would stop an empty group of services for ever.
    @Test
    void theMarkerOfEntitiesIsIgnored() {
        machine.apply(List.of(new Command(1, 1, EffectCommands.MARKER)));
        assertThat(number(apply(2, "a", "k", 3))).isEqualTo(3);
    }

    @Test
    void aRefusalIsAnAnswerAndChangesNothing() {
        assertThat(ServiceAnswer.decode(apply(1, "a", "k", -1)))
                .isEqualTo(new ServiceAnswer.Refused("a counter never goes back"));
        assertThat(number(query("a", "k", 0))).isZero();
        assertThatThrownBy(() -> changes("a", null, 0)).isInstanceOf(NotYet.class);
    }

    @Test
    void aSavedStateContainsEverythingEvenOfServicesThatAreNotHostedNow() {
        // given
        Bytes name = Bytes.utf8("write 1");
        Bytes result =
                machine.apply(List.of(new Command(1, 1, command("a", "k", 3), name, List.of())))
                        .getFirst();
        apply(2, "b", "k", 4);

        // when a program that lacks one of the services loads and saves it
        StateMachine onlyB = copy(machine, Services.of(Counters.named("b")));
        StateMachine next = copy(onlyB, both);

        // then
        assertThat(number(next.query(command("a", "k", 0), at(2)))).isEqualTo(3);
        assertThat(number(next.query(command("b", "k", 0), at(2)))).isEqualTo(4);
        assertThat(next.remembered()).containsExactly(new StateMachine.Remembered(name, result));
        assertThat(ChangeReport.decode(next.query(new ChangesQuery("a", "k", 0).encode(), at(2))))
                .isInstanceOfSatisfying(
                        ChangeReport.Changes.class,
                        found -> assertThat(found.changes()).hasSize(1));
        assertThatThrownBy(() -> onlyB.apply(List.of(new Command(3, 3, command("a", "k", 1)))))
                .isInstanceOf(UnknownCommand.class)
                .hasMessageContaining("service a");
    }

    @Test
    void aSnapshotReplacesWhatWasThere() {
        apply(1, "a", "old", 3);
        StateMachine other = both.open(G1);
        copyInto(other, machine);
        assertThat(number(query("a", "old", 0))).isZero();
    }

    @Test
    void commandsOfUnknownServicesAreRefusedBeforeTheyAreInTheLog() {
        assertThat(both.versionOf(command("a", "k", 1))).isEqualTo(1);
        assertThat(both.versionOf(command("c", "k", 1)))
                .isEqualTo(StateMachineFactory.UNKNOWN_VERSION);
        assertThat(both.versionOf(Bytes.utf8("?"))).isEqualTo(StateMachineFactory.UNKNOWN_VERSION);
    }

    @Test
    void watchersSeeTheChangesOfOneKeyOrOfAll() {
        apply(1, "a", "k", 3);
        apply(2, "a", "other", 1);
        apply(3, "a", "k", 5);
        assertThat(indexes(changes("a", "k", 0))).containsExactly(1L, 3L);
        assertThat(indexes(changes("a", "k", 1))).containsExactly(3L);
        assertThat(indexes(changes("a", null, 1))).containsExactly(2L, 3L);
        assertThatThrownBy(() -> changes("a", "other", 2)).isInstanceOf(NotYet.class);
    }

    private static List<Long> indexes(ChangeReport report) {
        return ((ChangeReport.Changes) report).changes().stream().map(Change::index).toList();
    }

    private ChangeReport changes(String service, String key, long after) {
        return ChangeReport.decode(
                machine.query(new ChangesQuery(service, key, after).encode(), at(9)));
    }

    private Bytes apply(long index, String service, String key, long number) {
        return machine.apply(List.of(new Command(index, index, command(service, key, number))))
                .getFirst();
    }

    private Bytes query(String service, String key, long atLeast) {
        return machine.query(command(service, key, atLeast), at(9));
    }

    private static Bytes command(String service, String key, long number) {
        return new ServiceRequest(service, key, Counters.NUMBER.encode(number)).encode();
    }

    private static QueryContext at(long index) {
        return new QueryContext(index, index, 0, Long.MAX_VALUE);
    }

    private static long number(Bytes answer) {
        return Counters.NUMBER.decode(
                ((ServiceAnswer.Value) ServiceAnswer.decode(answer)).encoded());
    }

    private static StateMachine copy(StateMachine from, Services by) {
        StateMachine to = by.open(G1);
        copyInto(from, to);
        return to;
    }

    private static void copyInto(StateMachine from, StateMachine to) {
        ByteArrayOutputStream saved = new ByteArrayOutputStream();
        from.checkpoint().writeTo(saved::write);
        ByteArrayInputStream in = new ByteArrayInputStream(saved.toByteArray());
        to.restore(9, in::read);
    }
}
