package dev.quorate.internal.read;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.session.GroupEntry;
import dev.quorate.internal.transaction.SlotQuery;
import dev.quorate.internal.types.Prefixes;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import dev.quorate.types.VShardSet;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class GroupQueryTest {
    private static BytesWriter prefix(int first, String name) {
        return new BytesWriter().u8(first).text("dev.quorate." + name + "/1");
    }

    private static void check(GroupQuery query, BytesWriter released) {
        Bytes bytes = released.finish();
        assertThat(query.encode()).as("%s", query).isEqualTo(bytes);
        assertThat(GroupQuery.decode(bytes)).isEqualTo(query);
    }

    @Test
    void aViewOfRowsHasOneMoreByteThanAView() {
        check(new ViewRequest.Open(7), prefix(0xFD, "view").u8(0).i64(7));
        check(new ViewRequest.OpenRows(7), prefix(0xFD, "view").u8(0).i64(7).u8(0));
    }

    @Test
    void queriesHaveTheBytesOfClusterVersionFour() {
        check(new GroupQuery.Application(Bytes.utf8("q")), new BytesWriter().u8('q'));
        check(
                new GroupQuery.Slots(new SlotQuery.KeptResult(Bytes.utf8("n"))),
                prefix(0xFC, "tx").u8(3).text("n"));
        check(
                new RecordedQuery(new NodeId(1), 2, 3, 4, 5),
                prefix(0xFC, "recorded").i64(1).i64(2).i64(3).i64(4).i32(5));
        check(new ViewRequest.Renew(7), prefix(0xFD, "view").u8(3).i64(7));
        check(new GroupQuery.BackupFormats(), prefix(0xFD, "backup"));
        check(
                new GroupQuery.Export(new ExportRequest.End(7)),
                prefix(0xFD, "backup").i32(10).u8(0xFE).u8(3).i64(7));
        check(new GroupQuery.LockStatus(), prefix(0xFD, "locks"));
    }

    @Test
    void theValidationOfAViewHasTheBytesOfClusterVersionFive() {
        check(
                new ViewRequest.LastChange(VShardSet.of(List.of(new VShardId(2))), List.of("t")),
                prefix(0xFD, "view").u8(7).i32(1).u8(4).i32(1).text("t"));
    }

    @Test
    void theQuestionForSlotsHasTheBytesOfClusterVersionEight() {
        check(
                new GroupQuery.Slots(new SlotQuery.SlotsOf(true, Bytes.utf8("q"))),
                prefix(0xFC, "tx").u8(4).u8(1).text("q"));
    }

    /// The reactor decodes what peers send, so no payload may throw.
    @Test
    void anyBytesAfterAPrefixAreDecodedOrMalformed() {
        Random random = new Random(1);
        for (int round = 0; round < 20_000; round++) {
            byte[] rest = new byte[random.nextInt(60)];
            for (int i = 0; i < rest.length; i++) {
                rest[i] = (byte) (random.nextInt(3) == 0 ? random.nextInt(-1, 14) : 0);
            }
            for (Prefixes.OfQuery prefix : Prefixes.OfQuery.values()) {
                assertThat(GroupQuery.decode(prefix.writer().raw(rest, rest.length).finish()))
                        .isNotInstanceOf(GroupQuery.Application.class);
            }
            assertThat(GroupEntry.decode(Bytes.wrap(rest))).isNotNull();
        }
    }
}
