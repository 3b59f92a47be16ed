package dev.quorate.internal.backups.olddata;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.backup.RowChange;
import dev.quorate.internal.types.Hash64;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The files of archived changes.
class ChangeFilesTest {
    private static final Bytes KEY = Bytes.utf8("row");
    private static final Bytes VALUE = Bytes.wrap(new byte[1 << 20]);
    private static final int ROUNDS = 10;
    private static final int CHANGES = 10;

    @TempDir private Path directory;

    @Test
    void changesAreReadFromAPositionUpToTheFirstDamage() throws Exception {
        ChangePosition start;
        ChangePosition middle = null;
        ChangePosition end;
        try (ChangeWriter out = new ChangeWriter(directory)) {
            start = out.position();
            for (int round = 1; round <= ROUNDS; round++) {
                List<RowChange> changes = new ArrayList<>();
                for (int i = 1; i <= CHANGES; i++) {
                    Bytes row = Bytes.utf8("row" + i);
                    changes.add(new RowChange(10 * round + i, row, i == 1 ? null : VALUE));
                }
                out.write(changes, 10L * round + CHANGES);
                middle = round == 5 ? out.position() : middle;
            }
            end = out.position();
        }
        assertThat(end.file()).as("a second file was begun").isEqualTo(1);
        assertThat(ChangePosition.of(middle.toString())).isEqualTo(middle);

        assertThat(read(start)).isEqualTo(ROUNDS * CHANGES);
        assertThat(read(middle)).isEqualTo((ROUNDS - 5) * CHANGES);
        assertThat(read(end)).isZero();
        assertThat(until(start, Long.MAX_VALUE)).isEqualTo(110);
        assertThat(until(start, 45)).isEqualTo(50);

        Path file = middle.path(directory);
        byte[] content = Files.readAllBytes(file);
        content[Math.toIntExact(middle.offset()) - 5] ^= 1;
        Files.write(file, content);
        assertThat(until(start, Long.MAX_VALUE)).as("round 5 is damaged").isEqualTo(50);
        assertThat(until(middle, Long.MAX_VALUE)).isEqualTo(110);
        Files.delete(end.path(directory));
        assertThat(until(middle, Long.MAX_VALUE)).isLessThan(110);
    }

    @Test
    void aFileThatWasCutIsNoticedAlsoBetweenTwoFrames() throws Exception {
        List<ChangePosition> positions = new ArrayList<>();
        long until = 0;
        try (ChangeWriter out = new ChangeWriter(directory)) {
            while (out.position().file() == 0) {
                positions.add(out.position());
                until++;
                out.write(Collections.nCopies(CHANGES, new RowChange(until, KEY, VALUE)), until);
            }
        }
        ChangePosition start = positions.getFirst();
        assertThat(until(start, Long.MAX_VALUE)).isEqualTo(until);

        ChangePosition cut = positions.get(positions.size() - 2);
        try (FileChannel file = FileChannel.open(cut.path(directory), StandardOpenOption.WRITE)) {
            file.truncate(cut.offset());
        }
        assertThat(until(start, Long.MAX_VALUE)).isEqualTo(until - 2);
    }

    @Test
    void everyFlippedBitIsDamageButNoInterruptedWriteIs() throws Exception {
        ChangePosition start;
        try (ChangeWriter out = new ChangeWriter(directory)) {
            out.write(List.of(), 1);
            start = out.position();
            out.write(List.of(new RowChange(2, KEY, KEY)), 2);
            out.write(List.of(new RowChange(3, KEY, null)), 3);
        }
        Path file = start.path(directory);
        byte[] whole = Files.readAllBytes(file);
        for (int at = (int) start.offset(); at < whole.length; at++) {
            Files.write(file, Arrays.copyOf(whole, at));
            assertThat(damage(start)).as("cut at %d", at).isNull();
            for (int bit = 0; bit < Byte.SIZE; bit++) {
                byte[] changed = whole.clone();
                changed[at] ^= (byte) (1 << bit);
                Files.write(file, changed);
                assertThat(damage(start))
                        .as("byte %d, bit %d", at, bit)
                        .startsWith(file + " is damaged");
            }
        }
        Files.write(file, Arrays.copyOf(whole, 4096));
        assertThat(damage(start)).as("unwritten blocks").isNull();
        Files.write(file, whole);
        Files.write(start.nextFile().nextFile().path(directory), whole);
        assertThat(damage(start)).isEqualTo(start.nextFile().path(directory) + " is missing");
    }

    private long until(ChangePosition from, long enoughMicros) throws IOException {
        try (ChangeReader in = new ChangeReader(directory, from)) {
            return skipTo(in, enoughMicros);
        }
    }

    private static long skipTo(ChangeReader in, long enoughMicros) throws IOException {
        long until = 0;
        for (var next = in.next(); next != null && until < enoughMicros; next = in.next()) {
            until = Math.max(until, next.untilMicros());
        }
        return until;
    }

    private String damage(ChangePosition from) throws IOException {
        try (ChangeReader in = new ChangeReader(directory, from)) {
            skipTo(in, Long.MAX_VALUE);
            return in.damage();
        }
    }

    private int read(ChangePosition from) throws IOException {
        int count = 0;
        try (ChangeReader in = new ChangeReader(directory, from)) {
            for (var frame = in.next(); frame != null; frame = in.next()) {
                count += frame.changes().size();
            }
        }
        return count;
    }

    @Test
    void theFilesEndWithTheLastCompleteRoundOfTheirWriter() throws Exception {
        ChangeFiles files = new ChangeFiles(directory);
        String sequence;
        try (ChangeWriter out = new ChangeWriter(directory)) {
            out.write(List.of(), 10);
            out.write(List.of(), 20);
            sequence = out.position().sequence();
            Files.write(out.position().path(directory), new byte[3], StandardOpenOption.APPEND);
        }
        assertThat(files.areOf("id")).isFalse();
        String lineage = Long.toHexString(Hash64.of(Bytes.utf8("first")));
        Files.write(directory.resolve("changes/writer"), List.of("id", sequence, lineage));

        assertThat(files.areOf("id")).isTrue();
        assertThat(files.endMicros("first")).hasValue(20);
        assertThat(files.endMicros("restored")).isEmpty();
    }
}
