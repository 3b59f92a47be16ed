package dev.quorate.internal.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.api.Outcome.Code;
import dev.quorate.api.StateMachine;
import dev.quorate.api.StorageFull;
import dev.quorate.internal.raft.Entry;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Session writes are applied once; retries get the first result (rule R20).
class SessionedMachineTest {
    private final Counter counter = new Counter();
    private final SessionedMachine sessions = new SessionedMachine(counter);
    private long lastIndex;

    private static SessionKey key(long sequence, long notAfterMicros) {
        return new SessionKey(SessionKey.NO_VSHARD, 1, 2, sequence, notAfterMicros);
    }

    private Entry write(long stampMicros, SessionKey key) {
        Bytes payload = new SessionCommand(key, Bytes.utf8("add")).encode();
        return new Entry(1, ++lastIndex, stampMicros, Entry.Kind.SESSION_COMMAND, payload);
    }

    private List<EntryResult> apply(Entry... entries) {
        return sessions.apply(List.of(entries));
    }

    @Test
    void aLongBatchIsAppliedInPartsAndKeepsOnlyAwaitedResults() {
        List<Entry> entries = new ArrayList<>(List.of(write(1, key(1, 5_000))));
        while (lastIndex < 1_000) {
            entries.add(
                    new Entry(1, ++lastIndex, lastIndex, Entry.Kind.COMMAND, Bytes.utf8("add")));
        }
        entries.add(write(1_001, key(1, 5_000)));
        List<EntryResult> observed = new ArrayList<>();
        sessions.observe((entry, _, result) -> {
            assertThat(counter.count - entry.index()).as("results in memory").isLessThan(256);
            observed.add(result);
        });
        counter.fullAt = 512;

        assertThatThrownBy(() -> sessions.apply(entries, 1_000)).isInstanceOf(StorageFull.class);
        counter.fullAt = -1;
        List<EntryResult> results = sessions.again();

        assertThat(results).hasSize(1_001).endsWith(value(1_000), repeated(1));
        assertThat(results.subList(0, 999)).containsOnly(new EntryResult.Value(Bytes.EMPTY));
        assertThat(observed.subList(0, 1_000))
                .isEqualTo(
                        IntStream.rangeClosed(1, 1_000)
                                .mapToObj(SessionedMachineTest::value)
                                .toList());
    }

    private static EntryResult value(int count) {
        return new EntryResult.Value(Bytes.utf8("" + count));
    }

    private static EntryResult repeated(int count) {
        return new EntryResult.Repeated(Bytes.utf8("" + count));
    }

    @Test
    void aRetriedWriteGetsItsFirstResult() {
        // given
        assertThat(apply(write(10, key(1, 100)))).containsExactly(value(1));
        assertThat(apply(write(11, key(2, 100)))).containsExactly(value(2));

        // when the first write is retried at the last moment
        List<EntryResult> again = apply(write(100, key(1, 100)));

        // then
        assertThat(again).containsExactly(repeated(1));
        assertThat(counter.count).isEqualTo(2);
        assertThat(sessions.remembered()).isEqualTo(2);
    }

    @Test
    void aRetryInTheSameBatchGetsTheFirstResult() {
        assertThat(apply(write(10, key(1, 100)), write(11, key(1, 100))))
                .containsExactly(value(1), repeated(1));
        assertThat(counter.count).isEqualTo(1);
    }

    @Test
    void aWriteIsRejectedAfterItsTimeLimit() {
        // given
        apply(write(10, key(1, 100)));

        // when
        List<EntryResult> late = apply(write(101, key(1, 100)), write(102, key(2, 100)));

        // then it makes no difference whether it had been applied, and no result is kept
        assertThat(late).allMatch(result -> code(result) == Code.EXPIRED);
        assertThat(counter.count).isEqualTo(1);
        assertThat(sessions.remembered()).isZero();
    }

    @Test
    void theLastAppliedEntryIsNotAppliedAgainAfterARestart() {
        // given a machine that had applied two entries before a restart
        Counter old = new Counter();
        old.durableApplied = 2;
        SessionedMachine restarted = new SessionedMachine(old);

        // when it gets the second one again, for its term and time, and then a third one
        lastIndex = 1;
        Entry second = write(10, key(1, 100));
        Entry third = write(11, key(2, 100));
        List<EntryResult> results = restarted.apply(List.of(second, third));

        // then
        assertThat(results).hasSize(2).last().isEqualTo(value(1));
        assertThat(old.count).isEqualTo(1);
    }

    @Test
    void expiredResultsAreRemovedWithTheNextCommand() {
        // given
        apply(write(10, key(1, 100)));

        // when
        apply(write(200, key(2, 300)));

        // then
        assertThat(counter.kept).containsOnlyKeys(name(key(2, 300)));
    }

    @Test
    void theTimeLimitOfAWriteIsBounded() {
        // given
        long longest = 10 + SessionTable.WINDOW_MICROS_MAX;

        // then
        assertThat(code(apply(write(10, key(1, longest + 1))).getFirst())).isEqualTo(Code.INVALID);
        assertThat(apply(write(10, key(1, longest)))).containsExactly(value(1));
    }

    @Test
    void keptResultsAreRestoredFromASnapshot() {
        // given a snapshot of a replica that has applied a write which this one has not
        counter.inSnapshot = new StateMachine.Remembered(key(1, 100).encode(), Bytes.utf8("9"));
        apply(write(10, key(5, 100)));

        // when
        sessions.restore(40, (_, _, _) -> -1);
        lastIndex = 40;

        // then
        assertThat(apply(write(50, key(1, 100)))).containsExactly(repeated(9));
        assertThat(apply(write(51, key(5, 100)))).containsExactly(value(2));
    }

    private static Code code(EntryResult result) {
        return ((EntryResult.Refused) result).code();
    }

    private static String name(SessionKey key) {
        return key.encode().toString() + key.encode().hashCode();
    }

    /// Counts the applied commands and keeps the requested results.
    private static final class Counter implements StateMachine {
        private long durableApplied;
        private final TreeMap<String, Remembered> kept = new TreeMap<>();
        private Remembered inSnapshot = new Remembered(Bytes.EMPTY, Bytes.EMPTY);
        private int count;
        private int fullAt = -1;

        @Override
        public List<Bytes> apply(List<Command> commands) {
            if (count == fullAt) {
                throw new StorageFull("no room", new IllegalStateException("injected"));
            }
            List<Bytes> results = new ArrayList<>();
            for (Command command : commands) {
                Bytes result = Bytes.utf8("" + ++count);
                results.add(result);
                command.forget().forEach(name -> kept.remove(name.toString() + name.hashCode()));
                Bytes name = command.rememberAs();
                if (name != null) {
                    kept.put(name.toString() + name.hashCode(), new Remembered(name, result));
                }
            }
            return results;
        }

        @Override
        public List<Remembered> remembered() {
            return List.copyOf(kept.values());
        }

        @Override
        public void restore(long index, SnapshotReader in) {
            kept.clear();
            kept.put("from the snapshot", inSnapshot);
        }

        @Override
        public long durableApplied() {
            return durableApplied;
        }

        @Override
        public Bytes query(Bytes query, QueryContext context) {
            return Bytes.EMPTY;
        }

        @Override
        public Checkpoint checkpoint() {
            throw new IllegalStateException("not used in this test");
        }

        @Override
        public void destroy() {}

        @Override
        public void flush() {}

        @Override
        public void close() {}
    }

    /// Rule C7.
    @Test
    void aCopyOfAnAcknowledgedWriteIsRefusedAlsoAfterARestart() {
        SessionKey key = SessionKey.inSeries(new VShardId(3), 1, 2, 1, 5_000);
        apply(
                write(1, key),
                new Entry(
                        1,
                        ++lastIndex,
                        2,
                        Entry.Kind.SESSION_COMMAND,
                        new Acknowledgement(1, 2, 1).encode()));

        assertThat(counter.remembered())
                .extracting(StateMachine.Remembered::name)
                .hasSize(1)
                .doesNotContain(key.encode());
        assertThat(apply(write(3, key))).singleElement().isInstanceOf(EntryResult.Refused.class);
        assertThat(new SessionedMachine(counter).apply(List.of(write(4, key))))
                .singleElement()
                .isInstanceOf(EntryResult.Refused.class);
    }

    @Test
    void anotherRequestUnderAKeptKeyIsRefusedAlsoAfterARestart() {
        SessionKey shared = key(0, 100);
        List<EntryResult> results =
                apply(
                        write(10, shared.boundTo(-8)),
                        write(11, shared.boundTo(16)),
                        write(12, shared.boundTo(-8)));
        List<EntryResult> later =
                new SessionedMachine(counter).apply(List.of(write(13, shared.boundTo(16))));

        assertThat(List.of(results.getFirst(), results.getLast()))
                .containsExactly(value(1), repeated(1));
        assertThat(List.of(results.get(1), later.getFirst()))
                .allMatch(result -> code(result) == Code.INVALID);
        assertThat(counter.count).isEqualTo(1);
    }

    @Test
    void keysFromBeforeTheUpgradeAndAfterItFindEachOther() {
        SessionKey other = new SessionKey(SessionKey.NO_VSHARD, 3, 4, 0, 100);

        assertThat(
                        apply(
                                write(10, key(0, 100)),
                                write(11, key(0, 100).boundTo(8)),
                                write(12, other.boundTo(8)),
                                write(13, other)))
                .containsExactly(value(1), repeated(1), value(2), repeated(2));
    }

    /// Slots 0 and 16 are in vShards 0 and 1, which two groups had at the founding (rule H1).
    @Test
    void onlyAnEntryThatIsMarkedAsCheckedNeedsAllItsVShards() {
        SlotLog log = new SlotLog();
        FirstShare share = FirstShare.of(2, new GroupId(1));
        Bytes both = Bytes.utf8("0,16:old");
        List<Bytes> payloads =
                List.of(
                        new SessionCommand(new SessionKey(0, 1, 2, 1, 100), both).encode(),
                        SessionCommand.checked(
                                new SessionCommand(new SessionKey(0, 1, 2, 2, 100), both).encode(),
                                share),
                        SessionCommand.checkedPlain(both, share),
                        SessionCommand.checkedPlain(Bytes.utf8("0,32:own"), share),
                        SessionCommand.checkedPlain(Bytes.utf8("0,32:own"), share));

        new SessionedMachine(log)
                .apply(
                        payloads.stream()
                                .map(payload ->
                                        new Entry(
                                                1,
                                                ++lastIndex,
                                                lastIndex,
                                                Entry.Kind.SESSION_COMMAND,
                                                payload))
                                .toList());

        assertThat(log.writes).containsExactly("0,16:old", "0,32:own", "0,32:own");
        assertThat(log.remembered()).hasSize(1);
    }
}
