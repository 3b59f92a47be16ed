package dev.quorate.internal.types;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.types.GroupId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class GroupTableTest {

    @Test
    void keepsSmallAndLargeIds() {
        GroupTable<Long> table = new GroupTable<>();
        for (long id : new long[] {0, 7, 65_535, 65_536, Long.MAX_VALUE}) {
            GroupId group = new GroupId(id);
            assertThat(table.get(group)).isNull();
            assertThat(table.computeIfAbsent(group, GroupId::value)).isEqualTo(id);
            assertThat(table.computeIfAbsent(group, _ -> -1L)).isEqualTo(id);
        }
        table.set(new GroupId(7), null);
        table.set(new GroupId(65_536), null);

        List<Long> all = new ArrayList<>();
        table.forEach(all::add);
        assertThat(all).containsExactly(0L, 65_535L, Long.MAX_VALUE);
    }
}
