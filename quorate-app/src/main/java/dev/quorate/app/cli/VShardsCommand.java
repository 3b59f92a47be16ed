package dev.quorate.app.cli;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.app.output.SecurityTables;
import dev.quorate.internal.admin.http.AdminApi;
import dev.quorate.internal.admin.http.GroupsDocument;
import dev.quorate.internal.admin.http.VShardsDocument;
import dev.quorate.internal.admin.http.VShardsDocument.Load;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `quorate vshards`: lists the vShards with their groups, leaders and loads.
@Command(
        name = "vshards",
        description = {
            "Lists the vShards: their group, its leader, what clients do with them per second, and"
                    + " the group that they are moving to.",
        })
public final class VShardsCommand implements Callable<Integer> {
    @Mixin private AdminOptions options = new AdminOptions();

    @Option(
            names = "--group",
            paramLabel = "GROUP",
            converter = IdConverters.OfGroup.class,
            description = "Only vShards of this group.")
    private @Nullable Long group;

    @Option(
            names = "--busiest",
            paramLabel = "COUNT",
            description = "At most this many vShards, those with most load first.")
    private @Nullable Integer busiest;

    /// One vShard.
    ///
    /// @param leader null while no leader is known
    /// @param movingTo the group that it is moving to; null for none
    /// @param load null if no node that was asked has it
    record Row(
            int vshard,
            long group,
            @Nullable Long leader,
            @Nullable Long movingTo,
            @Nullable Load load) {}

    /// The selected vShards.
    record Listing(List<Row> vshards) {
        Listing {
            vshards = List.copyOf(vshards);
        }
    }

    @Override
    public Integer call() {
        VShardsDocument vshards =
                options.first((client, endpoint) -> client.call(endpoint, AdminApi.VSHARDS));
        if (busiest != null && vshards.loads() == null) {
            throw new CommandFailure(
                    "The load is not known yet: the leader of group 0 has it a few seconds after"
                            + " its election.");
        }
        GroupsDocument groups =
                options.first((client, endpoint) -> client.call(endpoint, AdminApi.GROUPS));
        Listing listing = new Listing(selected(rows(vshards, groups), group, busiest));
        options.print(
                listing,
                listing.vshards().isEmpty() && busiest != null
                        ? "No vShard has had requests in the last seconds.\n"
                        : table(listing));
        return 0;
    }

    /// All vShards, by number.
    static List<Row> rows(VShardsDocument vshards, GroupsDocument groups) {
        Map<Long, Long> leaders = new TreeMap<>();
        for (GroupsDocument.Group one : groups.groups()) {
            if (one.leader() != null) {
                leaders.put(one.id(), one.leader());
            }
        }
        Map<Integer, Long> targets = new TreeMap<>();
        groups.moves().forEach(move -> targets.put(move.vshard(), move.to()));
        List<Load> known = vshards.loads();
        Map<Integer, Load> loads = new TreeMap<>();
        if (known != null) {
            known.forEach(load -> loads.put(load.vshard(), load));
        }
        List<Row> rows = new ArrayList<>();
        for (int vshard = 0; vshard < vshards.groups().size(); vshard++) {
            long owner = vshards.groups().get(vshard);
            Load load = known == null ? null : loads.getOrDefault(vshard, Load.none(vshard));
            rows.add(new Row(vshard, owner, leaders.get(owner), targets.get(vshard), load));
        }
        return rows;
    }

    static List<Row> selected(List<Row> rows, @Nullable Long group, @Nullable Integer busiest) {
        return rows.stream()
                .filter(row -> group == null || row.group() == group)
                .filter(row -> busiest == null || weight(row) > 0)
                .sorted(
                        busiest == null
                                ? Comparator.comparingInt(Row::vshard)
                                : Comparator.comparingLong(VShardsCommand::weight).reversed())
                .limit(busiest == null ? VShardId.COUNT : busiest)
                .toList();
    }

    private static long weight(Row row) {
        return row.load() == null ? 0 : row.load().weight();
    }

    static String table(Listing listing) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("VSHARD", "GROUP", "LEADER", "WRITES/S", "READS/S", "KIB/S", "MOVING TO"));
        for (Row row : listing.vshards()) {
            Load load = row.load();
            rows.add(
                    List.of(
                            Integer.toString(row.vshard()),
                            Long.toString(row.group()),
                            row.leader() == null ? "-" : row.leader().toString(),
                            load == null ? "-" : Long.toString(load.writes()),
                            load == null ? "-" : Long.toString(load.reads()),
                            load == null ? "-" : Long.toString(Math.ceilDiv(load.bytes(), 1 << 10)),
                            row.movingTo() == null ? "-" : row.movingTo().toString()));
        }
        return SecurityTables.table(rows);
    }
}
