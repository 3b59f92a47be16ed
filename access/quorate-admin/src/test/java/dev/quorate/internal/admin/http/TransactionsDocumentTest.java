package dev.quorate.internal.admin.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.transaction.Age;
import dev.quorate.internal.transaction.Attempt;
import dev.quorate.internal.transaction.Grant;
import dev.quorate.internal.transaction.LockSet;
import dev.quorate.internal.transaction.LockStatusCodec;
import dev.quorate.internal.transaction.TransactionStatus.Group;
import dev.quorate.internal.transaction.TransactionStatus.Holder;
import dev.quorate.internal.transaction.TransactionStatus.OpenCommit;
import dev.quorate.internal.transaction.TransactionStatus.State;
import dev.quorate.internal.transaction.TransactionStatus.Waiter;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.SlotSet;
import dev.quorate.types.VShardId;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class TransactionsDocumentTest {
    private static final long MINUTE_NANOS = 60_000_000_000L;

    private static Attempt attempt(long id, int readMillis) {
        return new Attempt(id, new NodeId(4), new Age(1, 2), new VShardId(0), 900, readMillis);
    }

    private static Holder inDoubt(Attempt attempt, long nanos) {
        return new Holder(
                new Grant(5, 100, attempt, 2, LockSet.of(SlotSet.of(16, 17))),
                State.IN_DOUBT,
                nanos);
    }

    @Test
    void onlyTransactionsThatAreStuckAreProblems() throws IOException {
        Group group =
                new Group(
                        new GroupId(2),
                        300,
                        2,
                        1,
                        64,
                        List.of(
                                inDoubt(attempt(10, 0), MINUTE_NANOS),
                                inDoubt(attempt(11, 0), 1),
                                inDoubt(attempt(12, 250), MINUTE_NANOS)),
                        List.of(
                                new Waiter(SlotSet.of(16), null, true, 5),
                                new Waiter(SlotSet.ALL, attempt(13, 0), false, 6)),
                        List.of(
                                new OpenCommit(
                                        attempt(14, 0), List.of(new GroupId(3)), MINUTE_NANOS)));
        assertThat(LockStatusCodec.decode(LockStatusCodec.encode(group))).isEqualTo(group);

        TransactionsDocument document =
                TransactionsDocument.of(List.of(group), List.of(), List.of(new GroupId(1)));

        assertThat(document.holderCount()).isEqualTo(300);
        assertThat(document.waiters())
                .extracting(TransactionsDocument.LockWaiter::kind)
                .containsExactly("move", "transaction");
        assertThat(document.problems())
                .satisfiesExactly(
                        first ->
                                assertThat(first)
                                        .contains("group 1 decides: 000000000000000a. Start"),
                        second ->
                                assertThat(second).contains("group 3 applies", "000000000000000e"));
        assertThat(ReportJson.read(ReportJson.write(document), TransactionsDocument.class))
                .isEqualTo(document);
    }
}
