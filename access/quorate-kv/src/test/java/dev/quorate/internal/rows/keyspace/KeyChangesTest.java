package dev.quorate.internal.rows.keyspace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.api.NotYet;
import dev.quorate.api.StateMachine.QueryContext;
import dev.quorate.internal.kv.command.Expiry;
import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.command.KvWrite.Answer;
import dev.quorate.internal.kv.command.KvWrite.Condition;
import dev.quorate.internal.kv.state.TestMachine;
import dev.quorate.internal.service.ChangeReport;
import dev.quorate.kv.command.KeyChange;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.kv.command.QueryCodec;
import dev.quorate.types.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A group reports which of its keys have changed.
class KeyChangesTest {
    private static final Bytes KEY = Bytes.utf8("k");
    private static final Bytes OTHER = Bytes.utf8("other");

    private final TestMachine test = new TestMachine();

    @Test
    void everyKindOfChangeIsReportedInOrder() {
        test.at(1000).write(set(KEY, "one", new Expiry.Never()));
        test.write(set(OTHER, "two", new Expiry.Never()));
        test.write(set(KEY, "x".repeat(10_000), new Expiry.Never()));
        test.write(new KvWrite.Delete(List.of(KEY)));
        test.write(set(KEY, "last", new Expiry.At(5000)));
        test.at(5000).tick();

        assertThat(after(KEY, 0))
                .containsExactly(
                        "1 SET one", "3 SET_LARGE ", "4 REMOVED ", "5 SET last", "6 REMOVED ");
        assertThat(after(Bytes.EMPTY, 1)).startsWith("2 SET two").hasSize(5);
    }

    @Test
    void aRequestWithoutChangesWaits() {
        test.write(set(KEY, "one", new Expiry.Never()));

        assertThatThrownBy(() -> report(KEY, 1)).isInstanceOf(NotYet.class);
        assertThatThrownBy(() -> report(OTHER, 1)).isInstanceOf(NotYet.class);
    }

    @Test
    void oldChangesAreForgottenAndTheAnswerSaysSo() {
        for (int i = 0; i < 100; i++) {
            test.write(set(KEY, "x".repeat(5_000), new Expiry.Never()));
        }

        assertThat(report(KEY, 0)).isInstanceOf(ChangeReport.Compacted.class);
        assertThat(after(KEY, 99)).hasSize(1);
    }

    private List<String> after(Bytes key, long index) {
        return ((ChangeReport.Changes) report(key, index))
                .changes().stream()
                        .map(KeyChange::of)
                        .map(change ->
                                "%d %s %s"
                                        .formatted(
                                                change.index(),
                                                change.kind(),
                                                change.value().toUtf8()))
                        .toList();
    }

    private ChangeReport report(Bytes key, long index) {
        return ChangeReport.decode(
                test.machine.query(
                        QueryCodec.encode(new KvQuery.Changes(key, index)),
                        new QueryContext(0, 0, 0, Long.MAX_VALUE)));
    }

    private static KvWrite set(Bytes key, String value, Expiry expiry) {
        return new KvWrite.Set(key, Bytes.utf8(value), Condition.ALWAYS, Answer.OK, expiry);
    }
}
