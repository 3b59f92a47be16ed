package dev.quorate.tables;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.api.Outcome;
import dev.quorate.node.Queries;
import dev.quorate.node.Quorate;
import dev.quorate.node.Session;
import dev.quorate.tables.relation.JoinKind;
import dev.quorate.tables.relation.Relation;
import dev.quorate.tables.store.TableClient;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Every family against its oracle, on nodes that each have a part of the data.
@Tag("full")
class FiveNodesTest {
    @ParameterizedTest
    @ValueSource(ints = {1, 16})
    void familiesEqualTheirOraclesDuringASplitAndAfterAKill(int groups, @TempDir Path directory)
            throws Exception {
        try (TableNodes nodes = new TableNodes(directory, groups);
                RelationOracle relations = new RelationOracle()) {
            Quorate node = nodes.first();
            FamilyOracles others = new FamilyOracles();
            relations.load(new TableClient(node));
            others.load(new TableClient(node));
            Queries queries = nodes.last().queries().within(TableNodes.LIMIT);
            Runnable check =
                    () -> {
                        relations.check(queries);
                        others.check(queries);
                    };
            check.run();

            checkJoinOfUnverifiedPlacement(node, queries);

            GroupId split =
                    node.view().groups().stream()
                            .skip(1)
                            .filter(group -> group.replicas().contains(new NodeId(2)))
                            .findFirst()
                            .orElseThrow()
                            .id();
            var _ = node.vshards().split(split);
            do {
                check.run();
            } while (!node.vshards().moves().isEmpty());

            nodes.kill();
            check.run();
            nodes.startProcess();
            await().atMost(TableNodes.LIMIT)
                    .ignoreExceptions()
                    .until(() -> node.queries().running().unanswered().isEmpty());
            assertThat(node.checks().await(node.checks().requestAll(), TableNodes.LIMIT)).isTrue();
            assertThat(node.checks().mismatches().values()).allMatch(List::isEmpty);
            assertThat(nodes.spilledBytes()).isPositive();
            nodes.awaitNothingKept();
        }
    }

    /// Rows of cluster version 4 have no stored declaration that could refuse a false `placedBy`.
    private static void checkJoinOfUnverifiedPlacement(Quorate node, Queries queries) {
        Table table = Table.of("unplaced", Column.integer("n"));
        Session session = node.shards().session();
        for (int i = 0; i < 20; i++) {
            VShardId vshard = Table.vshardOf("k" + i);
            Bytes put =
                    table.writeTo(new BytesWriter().u8(0x54).i32(vshard.value()).u8(0))
                            .list(List.of(table.row("k" + i, 1).values().encode()))
                            .finish();
            assertThat(session.submit(vshard, put, TableNodes.LIMIT).join())
                    .isInstanceOf(Outcome.Applied.class);
        }
        Relation rows = Relation.of(table.placedBy("n"));
        assertThat(rows.join(JoinKind.INNER, rows.as("b"), "n", "b.n").count(queries))
                .isEqualTo(400);
    }
}
