package dev.quorate.internal.kv.handler;

import static dev.quorate.internal.kv.handler.CommandPlanner.replying;
import static dev.quorate.internal.listener.request.CommandFlag.FAST;
import static dev.quorate.internal.listener.request.CommandFlag.LOADING;
import static dev.quorate.internal.listener.request.CommandFlag.NOSCRIPT;
import static dev.quorate.internal.listener.request.CommandFlag.STALE;

import dev.quorate.internal.kv.handler.CommandPlanner.Call;
import dev.quorate.internal.listener.request.AclCategory;
import dev.quorate.internal.listener.request.CommandDefinition;
import dev.quorate.internal.listener.request.CommandFamily;
import dev.quorate.internal.listener.request.CommandGroup;
import dev.quorate.internal.listener.request.InTransaction;
import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.internal.listener.resp.Decimal;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.listener.topology.HostPort;
import dev.quorate.internal.listener.topology.ListenerRole;
import dev.quorate.internal.listener.topology.Topology;
import dev.quorate.node.ClusterView;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import java.util.List;

/// The commands with which applications ask about replication. An acknowledged write is on the
/// disks of a majority already, so none of them waits.
final class ReplicationCommands {
    private static final String MAJORITY =
            "Replies at once with the followers in a majority, which have every acknowledged write"
                    + " on disk.";

    /// The definitions of these commands.
    static final List<CommandDefinition<CommandPlanner>> COMMANDS =
            List.of(
                    new CommandFamily<CommandPlanner>(CommandGroup.SERVER)
                            .command("role", 1, NOSCRIPT, LOADING, STALE, FAST)
                            .alsoIn(AclCategory.ADMIN, AclCategory.DANGEROUS)
                            .inTransaction(InTransaction.QUEUED)
                            .doc(
                                    "2.8.12",
                                    "O(1)",
                                    "Returns whether the address is that of a master or a replica.")
                            .differs("Offsets are 0, and no replicas are listed.")
                            .runs(replying(ReplicationCommands::role)),
                    new CommandFamily<CommandPlanner>(CommandGroup.CONNECTION)
                            .command("wait", 3, NOSCRIPT)
                            .inTransaction(InTransaction.QUEUED)
                            .doc(
                                    "3.0.0",
                                    "O(1)",
                                    "Returns how many replicas have the earlier writes.")
                            .differs(MAJORITY)
                            .runs(replying(ReplicationCommands::followers)),
                    new CommandFamily<CommandPlanner>(CommandGroup.CONNECTION)
                            .command("waitaof", 4, NOSCRIPT)
                            .inTransaction(InTransaction.QUEUED)
                            .doc("7.2.0", "O(1)", "Returns how many disks have the earlier writes.")
                            .differs(MAJORITY)
                            .runs(replying(call -> Reply.list(new Reply.Int(1), followers(call)))));

    private ReplicationCommands() {}

    private static Reply role(Call call) {
        ListenerRole role = call.server().role();
        Topology topology = call.server().topology();
        Topology.Node master =
                role == ListenerRole.PLAIN ? null : topology.masterOf(topology.self(role));
        HostPort address = master == null ? null : master.address();
        return address == null
                ? Reply.list(Reply.text("master"), new Reply.Int(0), Reply.list())
                : Reply.list(
                        Reply.text("slave"),
                        Reply.text(address.host()),
                        new Reply.Int(address.port()),
                        Reply.text("connected"),
                        new Reply.Int(0));
    }

    private static Reply followers(Call call) throws RefusedException {
        for (Bytes word : call.request().subList(1, call.request().size())) {
            var _ = Decimal.parse(word).orElseThrow(RefusedException::notAnInteger);
        }
        if (Decimal.parse(call.request().getLast()).orElse(0) < 0) {
            throw RefusedException.because("ERR timeout is negative");
        }
        ClusterView view = call.server().topology().view();
        return new Reply.Int(
                view.groups().stream()
                        .filter(group -> !group.id().equals(GroupId.METADATA))
                        .mapToInt(group -> group.replicas().size() / 2)
                        .min()
                        .orElse(0));
    }
}
