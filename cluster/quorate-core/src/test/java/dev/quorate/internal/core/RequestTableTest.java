package dev.quorate.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.Reach;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.session.SessionCommand;
import dev.quorate.internal.session.SessionKey;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The table compared with a tree map.
class RequestTableTest {
    @Test
    void containsExactlyTheAddedAndNotRemovedRequests() {
        for (long seed = 1; seed <= 100; seed++) {
            // given
            Random random = new Random(seed);
            RequestTable table = new RequestTable();
            TreeMap<Long, Request> model = new TreeMap<>();

            // when
            for (long id = 1; id <= 2_000; id++) {
                Request request = request(id);
                table.add(request);
                model.put(id, request);
                while (!model.isEmpty() && random.nextInt(100) < 48) {
                    long victim = 1 + random.nextLong(id);
                    Request removed = model.remove(victim);
                    if (removed != null) {
                        table.remove(removed);
                    }
                }
            }

            // then
            List<Long> seen = new ArrayList<>();
            table.forEach(each -> seen.add(each.id()));
            assertThat(seen).as("seed=%d", seed).containsExactlyElementsOf(model.keySet());
            assertThat(table.size()).isEqualTo(model.size());
            for (long id = 1; id <= 2_000; id++) {
                assertThat(table.find(id)).as("seed=%d", seed).isSameAs(model.get(id));
            }
        }
    }

    @Test
    void requestsForGroupZeroHaveRoomBesideThoseOfClients() {
        NodeConfig.NodeLimits one = new NodeConfig.NodeLimits(1, 1, 0, 1, 1, 0, 1);
        RequestTable table = new RequestTable();
        assertThat(table.hasRoomFor(request(1), one)).isTrue();

        table.add(request(1));

        assertThat(table.hasRoomFor(request(2), one)).isFalse();
        assertThat(table.hasRoomFor(request(2, GroupId.METADATA), one)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 10_000})
    void theLongestBacklogIsRefusedFirst(int bytes) {
        NodeConfig.NodeLimits limits = new NodeConfig.NodeLimits(1, 1, 0, 1_000, 1_000_000, 0, 1);
        RequestTable table = new RequestTable();
        long id = 0;
        while (table.hasRoomFor(write(++id, 7, bytes), limits)) {
            table.add(write(id, 7, bytes));
        }

        assertThat(Math.max(table.size(), table.payloadBytes() / 1_000)).isBetween(750L, 810L);
        assertThat(table.hasRoomFor(write(id, 8, bytes), limits)).isTrue();
        table.remove(Objects.requireNonNull(table.find(1)));
        assertThat(table.hasRoomFor(write(id, 7, bytes), limits)).isTrue();
    }

    private static Request write(long id, int vshard, int bytes) {
        Bytes payload =
                new SessionCommand(new SessionKey(vshard, 1, 1, id, 1), Bytes.wrap(new byte[bytes]))
                        .encode();
        return new Request(
                id,
                null,
                id,
                Request.Content.of(
                        new NodeInput.SessionWrite(id, new GroupId(1), payload, 1, Reach.FORWARD)));
    }

    private static Request request(long id) {
        return request(id, new GroupId(1));
    }

    private static Request request(long id, GroupId group) {
        return new Request(
                id,
                null,
                id,
                new Request.Content(
                        group,
                        Request.Kind.WRITE,
                        ReadLevel.LINEARIZABLE,
                        Bytes.EMPTY,
                        Reach.FORWARD,
                        0));
    }
}
