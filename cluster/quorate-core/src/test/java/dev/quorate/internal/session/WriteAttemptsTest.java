package dev.quorate.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.Outcome;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.LogPosition;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WriteAttemptsTest {
    private static final long SECOND = 1_000_000_000;
    private static final Outcome APPLIED =
            new Outcome.Applied(
                    new GroupId(1), new LogPosition(1, 5), 1, Outcome.Served.WRITTEN, Bytes.EMPTY);
    private static final Outcome NO_LEADER =
            new Outcome.Rejected(Outcome.Code.NO_LEADER, Outcome.Retry.LATER, null, "no leader");
    private static final Outcome FULL =
            new Outcome.Rejected(
                    Outcome.Code.OVERLOADED, Outcome.Retry.LATER, null, "the outbox is full");
    private final SplittableRandom random = new SplittableRandom(1);

    @Test
    void theReplyToASlowAttemptCounts() {
        WriteAttempts write = new WriteAttempts(0, 10 * SECOND, false);
        List<WriteAttempts.Step> sent =
                LongStream.range(0, 8)
                        .mapToObj(at -> write.next(at * SECOND))
                        .filter(WriteAttempts.Send.class::isInstance)
                        .toList();

        write.answered(7 * SECOND, APPLIED, random);
        write.answered(7 * SECOND, NO_LEADER, random);

        assertThat(sent)
                .isEqualTo(
                        Stream.of(10, 9, 8, 6)
                                .map(left -> new WriteAttempts.Send(left * SECOND))
                                .toList());
        assertThat(write.next(7 * SECOND)).isEqualTo(new WriteAttempts.Finish(APPLIED));
    }

    @Test
    void aRefusalShortlyBeforeTheDeadlineIsTheOutcome() {
        WriteAttempts write = new WriteAttempts(0, SECOND, false);
        var _ = write.next(0);

        write.answered(SECOND * 95 / 100, NO_LEADER, random);

        assertThat(write.next(SECOND - 1)).isInstanceOf(WriteAttempts.Pause.class);
        assertThat(write.next(SECOND)).isEqualTo(new WriteAttempts.Finish(NO_LEADER));
    }

    @Test
    void aWriteThatFindsNoRoomUntilItsDeadlineEndsWithThatCause() {
        for (long replyNanos = 1_000_000; replyNanos < SECOND; replyNanos *= 2) {
            WriteAttempts write = new WriteAttempts(0, 5 * SECOND, false);
            long nowNanos = 0;
            while (nowNanos < 5 * SECOND) {
                WriteAttempts.Step step = write.next(nowNanos);
                if (step instanceof WriteAttempts.Send(long limitNanos)) {
                    nowNanos += replyNanos;
                    write.answered(
                            nowNanos,
                            limitNanos > replyNanos ? FULL : new Outcome.Unknown("late"),
                            random);
                } else {
                    nowNanos += ((WriteAttempts.Pause) step).nanos();
                }
            }

            assertThat(write.next(nowNanos)).isEqualTo(new WriteAttempts.Finish(FULL));
        }
    }

    @Test
    void aRetryThatTimesOutDoesNotHideTheLackOfRoom() {
        WriteAttempts write = new WriteAttempts(0, 2 * SECOND, false);
        write.next(0);
        write.answered(1, FULL, random);
        write.next(SECOND);
        write.answered(
                2 * SECOND,
                new Outcome.Rejected(Outcome.Code.TIMEOUT, Outcome.Retry.NOW, null, "late"),
                random);

        assertThat(write.next(2 * SECOND)).isEqualTo(new WriteAttempts.Finish(FULL));
    }

    @Test
    void aWriteThatHasExpiredMayBeMadeAgain() {
        WriteAttempts write = new WriteAttempts(0, SECOND, false);
        write.next(0);

        write.answered(
                1,
                new Outcome.Rejected(Outcome.Code.EXPIRED, Outcome.Retry.NEVER, null, "late"),
                random);

        assertThat(write.next(1))
                .isEqualTo(
                        new WriteAttempts.Finish(
                                new Outcome.Rejected(
                                        Outcome.Code.EXPIRED, Outcome.Retry.NOW, null, "late")));
    }

    @Test
    void aRejectionIsNotReportedWhileAnotherAttemptIsOpenOrInDoubt() {
        WriteAttempts write = new WriteAttempts(0, 2 * SECOND, false);
        write.next(0);
        write.next(SECOND);

        write.answered(2 * SECOND, NO_LEADER, random);
        assertThat(write.next(2 * SECOND)).isInstanceOf(WriteAttempts.Pause.class);

        write.answered(2 * SECOND, new Outcome.Unknown("late"), random);
        assertThat(write.next(2 * SECOND))
                .isEqualTo(new WriteAttempts.Finish(new Outcome.Unknown("late")));
    }

    @Test
    void aRejectionAfterAnUnknownOutcomeIsUnknown() {
        WriteAttempts write = new WriteAttempts(0, 2 * SECOND, false);
        write.next(0);
        write.answered(1, new Outcome.Unknown("lost"), random);
        write.next(SECOND);
        write.answered(2 * SECOND, NO_LEADER, random);

        assertThat(((WriteAttempts.Finish) write.next(2 * SECOND)).outcome())
                .isInstanceOf(Outcome.Unknown.class);
    }

    @ParameterizedTest
    @CsvSource({"false, Rejected", "true, Unknown"})
    void aRejectionSaysNothingAboutEarlierCallsWithTheSameId(boolean isShared, String expected) {
        WriteAttempts write = new WriteAttempts(0, 0, isShared);
        assertThat(write.next(0)).isEqualTo(new WriteAttempts.Send(1));

        write.answered(1, NO_LEADER, random);

        assertThat(((WriteAttempts.Finish) write.next(1)).outcome().toString())
                .startsWith(expected);
    }
}
