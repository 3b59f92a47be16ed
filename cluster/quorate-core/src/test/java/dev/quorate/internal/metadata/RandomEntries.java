package dev.quorate.internal.metadata;

import static dev.quorate.internal.metadata.Samples.descriptor;
import static dev.quorate.internal.metadata.Samples.g;
import static dev.quorate.internal.metadata.Samples.m;
import static dev.quorate.internal.metadata.Samples.n;
import static dev.quorate.internal.metadata.Samples.node;
import static dev.quorate.internal.metadata.Samples.pin;
import static dev.quorate.internal.metadata.Samples.v;

import dev.quorate.internal.metadata.codec.EntryKind;
import dev.quorate.metadata.CaCertificate;
import dev.quorate.metadata.CaTrustChange;
import dev.quorate.metadata.CatalogChange;
import dev.quorate.metadata.CatalogEntry;
import dev.quorate.metadata.ClientChange;
import dev.quorate.metadata.Compensation;
import dev.quorate.metadata.Decision;
import dev.quorate.metadata.DescriptorChange;
import dev.quorate.metadata.DescriptorId;
import dev.quorate.metadata.DescriptorLease;
import dev.quorate.metadata.DescriptorTable;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.GroupMerge;
import dev.quorate.metadata.Identities;
import dev.quorate.metadata.JoinTokenState;
import dev.quorate.metadata.JoinTokenTransition;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.MigrationChange;
import dev.quorate.metadata.MigrationPayload;
import dev.quorate.metadata.MigrationStateTable;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.NodeKeyChange;
import dev.quorate.metadata.NodeState;
import dev.quorate.metadata.RegistryChange;
import dev.quorate.metadata.RegistryKey;
import dev.quorate.metadata.RegistryValue;
import dev.quorate.metadata.RestoreState;
import dev.quorate.metadata.RestoreStep;
import dev.quorate.metadata.RoutingChange;
import dev.quorate.metadata.TopologyChange;
import dev.quorate.metadata.UnknownFields;
import dev.quorate.metadata.VShardMove;
import dev.quorate.metadata.VShardMoves;
import dev.quorate.metadata.VersionRange;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import dev.quorate.types.RequestId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;

/// Random entries of every kind, valid and invalid. Values come from small ranges or from the
/// state, so that enough entries are valid.
public final class RandomEntries {
    private static final List<String> TABLES = List.of("t", "u");

    private final Random random;

    public RandomEntries(Random random) {
        this.random = random;
    }

    public MetadataEntry next(MetadataView view) {
        return next(view, 0);
    }

    private MetadataEntry next(MetadataView view, int depth) {
        EntryKind kind = pick(List.of(EntryKind.values()));
        return switch (kind) {
            case BATCH -> depth < 3 ? batch(view, depth) : Samples.ddl("deep");
            case CATALOG_DDL -> Samples.ddl("x");
            case CATALOG_DDL_AUDITED ->
                    new MetadataEntry.CatalogDdlAudited(
                            Bytes.utf8("y"), new CatalogChange.Author("u", "U", "DROP"));
            case CLUSTER_VERSION_BUMP ->
                    new MetadataEntry.ClusterVersionBump(view.version(), view.version() + 1);
            case SET_PLACEMENT -> placement(view);
            case RESTORE_STEP -> restoreStep(view);
            case DROP_UNUSED_SETTINGS -> new MetadataEntry.DropUnusedSettings();
            case SET_CLUSTER_SETTING ->
                    new MetadataEntry.SetClusterSetting("k" + number(3), "v" + number(9));
            case PIN_NODE_IDENTITY -> new MetadataEntry.PinNodeIdentity(anyNode(), key());
            case REVOKE_IDENTITY ->
                    random.nextInt(4) > 0
                            ? MetadataEntry.RevokeIdentity.ofKey(pin(90 + number(20)), "leaked")
                            : MetadataEntry.RevokeIdentity.ofNode(anyNode(), "stolen");
            case DENY_NODE -> {
                NodeId denied = anyNode();
                List<NodeId> silent = random.nextInt(3) == 0 ? List.of(anyNode()) : List.of();
                var cares = List.of(MetadataEntry.DenyNode.Care.values());
                yield random.nextInt(3) == 0
                        ? new MetadataEntry.DenyNode(denied, "burnt", silent, pick(cares))
                        : Samples.ddl("careful");
            }
            case SURROGATE_ALLOC -> {
                long from = view.surrogateHighWater() - random.nextInt(2);
                yield new MetadataEntry.SurrogateAlloc(Math.max(0, from), from + number(9) + 1);
            }
            default -> other(kind, view);
        };
    }

    private MetadataEntry other(EntryKind kind, MetadataView view) {
        return switch (kind.name().substring(0, 4)) {
            case "CA_E", "CA_S", "CA_N", "CA_F", "CA_A" -> trust(kind, view);
            case "NODE" -> nodeKey(kind, view);
            case "REGI", "SESS", "CATA" -> registry(kind, view);
            case "CLIE" -> client(kind, view);
            case "TOKE" -> token(kind, view);
            case "DESC" -> descriptorChange(kind, view);
            case "MIGR" -> migration(kind, view);
            case "VSHA" -> vshardMove(kind, view);
            case "DECI" -> Decision.onReplicas(g(number(3)), List.of(anyNode()), "c" + number(9));
            case "GROU" -> merge(kind, view);
            case "REAS", "LEAD", "REMO", "REPO" -> routing(kind, view);
            default -> topology(kind, view);
        };
    }

    private MetadataEntry client(EntryKind kind, MetadataView view) {
        List<ClaimSession> sessions = view.registry().clients().sessions();
        long session = sessions.isEmpty() ? 1 : pick(sessions).id();
        String user = pick(List.of("shop", "shop", "shop", "mail"));
        return switch (kind) {
            case CLIENT_OPEN -> new ClientChange.Open(user, number(9), 5_000_000);
            case CLIENT_RENEW ->
                    new ClientChange.Renew(List.of(new ClientChange.Renewal(user, session)));
            case CLIENT_CLOSE -> new ClientChange.Close(user, session);
            case CLIENT_CLAIM ->
                    new ClientChange.Claim(
                            user,
                            session,
                            number(4),
                            "lock",
                            pick(TABLES),
                            Bytes.utf8("v"),
                            n(1),
                            UnknownFields.NONE);
            case CLIENT_RELEASE -> new ClientChange.Release(user, session, number(4));
            case CLIENT_HOLD ->
                    new ClientChange.Hold(
                            user,
                            pick(TABLES),
                            "h" + number(2),
                            random.nextInt(2),
                            number(3_000_000),
                            view.stampMicros());
            case CLIENT_REQUIRE_FREE ->
                    new ClientChange.RequireFree(pick(TABLES), 0, 0, UnknownFields.NONE);
            case CLIENT_ADOPT ->
                    new ClientChange.Adopt(
                            List.of(
                                    new TimedHold(
                                            pick(TABLES),
                                            "h" + number(2),
                                            user,
                                            view.index(),
                                            view.stampMicros() + number(3_000_000),
                                            0)),
                            UnknownFields.NONE);
            case CLIENT_EXPIRE -> new ClientChange.Expire(UnknownFields.NONE);
            default -> new ClientChange.EndAll(UnknownFields.NONE);
        };
    }

    private MetadataEntry registry(EntryKind kind, MetadataView view) {
        RegistryKey key = new RegistryKey("lock", pick(TABLES), "m" + number(3));
        NodeInfo node =
                pick(
                        view.topology().nodes().isEmpty()
                                ? List.of(node(1))
                                : view.topology().nodes());
        NodeBoot boot = new NodeBoot(node.id(), node.incarnation());
        RegistryValue known = view.registry().value(key);
        long expected = pick(List.of(-1L, 0L, known == null ? 5L : known.changedIndex()));
        return switch (kind) {
            case REGISTRY_PUT ->
                    new RegistryChange.Put(
                            key, Bytes.utf8("v"), number(2) == 1 ? boot : null, expected);
            case REGISTRY_REMOVE -> new RegistryChange.Remove(key, expected);
            case SESSION_KEEP -> new RegistryChange.KeepSession(boot, number(3_000_000));
            case SESSION_END ->
                    new RegistryChange.EndSession(
                            boot, pick(List.of(RegistryChange.EndSession.Cause.values())));
            case CATALOG_UNCHANGED -> new CatalogEntry.Unchanged(number(200));
            case CATALOG_CHECKPOINT ->
                    new CatalogEntry.Checkpoint(number(200), Bytes.utf8("whole"));
            default ->
                    new CatalogEntry.Once(
                            new RequestId(((long) number(2)) << 60, number(5)),
                            Samples.ddl("once"));
        };
    }

    private MetadataEntry batch(MetadataView view, int depth) {
        List<MetadataEntry> children = new ArrayList<>();
        for (int i = random.nextInt(4); i >= 0; i--) {
            children.add(next(view, depth + 1));
        }
        return new MetadataEntry.Batch(children);
    }

    private MetadataEntry placement(MetadataView view) {
        int groups = view.routing().groups().size();
        long next = view.nextReplicaId() + random.nextInt(8) / 7;
        long id = number(6);
        int at = random.nextInt(groups + 1);
        List<Member> members = new ArrayList<>();
        if (at < groups && random.nextBoolean()) {
            members.addAll(view.routing().groups().get(at).members().subList(0, 1));
            id = members.getFirst().node().value();
        } else {
            members.add(m(id, next++));
        }
        members.add(m(1 + id % 6, next));
        if (at == 0 && number(2) == 1) {
            // one voter and one learner of group 0
            return new MetadataEntry.SetPlacement(
                    g(0), members.subList(0, 1), members.subList(1, 2));
        }
        return new MetadataEntry.SetPlacement(g(at), members);
    }

    private MetadataEntry topology(EntryKind kind, MetadataView view) {
        NodeId node = anyNode();
        return switch (kind) {
            case JOIN -> new TopologyChange.Join(node(number(7)).withWire(wire()));
            case REJOIN ->
                    new TopologyChange.Rejoin(
                            node(node.value()).withWire(wire()).withIncarnation(number(9)));
            case START_LEARNING ->
                    new TopologyChange.StartLearning(nodeIn(view, NodeState.JOINING));
            case PROMOTE_TO_VOTER ->
                    new TopologyChange.PromoteToVoter(nodeIn(view, NodeState.LEARNER));
            case START_DECOMMISSION ->
                    new TopologyChange.StartDecommission(nodeIn(view, NodeState.ACTIVE));
            case CANCEL_DECOMMISSION ->
                    new TopologyChange.CancelDecommission(nodeIn(view, NodeState.DRAINING));
            case FINISH_DECOMMISSION ->
                    new TopologyChange.FinishDecommission(nodeIn(view, NodeState.DRAINING));
            case LEAVE -> new TopologyChange.Leave(nodeIn(view, NodeState.DECOMMISSIONED));
            case CHANGE_ADDRESSES ->
                    new TopologyChange.ChangeAddresses(
                            node, incarnation(view, node), "h:" + number(9), "", new TreeMap<>());
            default ->
                    new TopologyChange.ChangeLabels(
                            node, new TreeMap<>(Map.of("zone", "z" + number(3))));
        };
    }

    private MetadataEntry routing(EntryKind kind, MetadataView view) {
        int groups = Math.max(1, view.routing().groups().size());
        int group = random.nextInt(groups);
        return switch (kind) {
            case REASSIGN_VSHARD ->
                    new RoutingChange.ReassignVShard(
                            v(random.nextInt(8)), g(group), anyNode(), random.nextInt(200));
            case LEADERSHIP_TRANSFER ->
                    new RoutingChange.LeadershipTransfer(g(group), anyNode(), number(5));
            case REMOVE_MEMBER ->
                    new RoutingChange.RemoveMember(g(group), anyNode(), random.nextInt(9));
            case REPORT_CONFIGURATION -> report(view, group);
            default -> {
                GroupInfo info = view.routing().group(g(group));
                yield new RoutingChange.ReportQuarantine(
                        g(group), info == null ? m(1, 1) : pick(info.members()));
            }
        };
    }

    private MetadataEntry report(MetadataView view, int group) {
        GroupInfo info = view.routing().group(g(group));
        long index = (info == null ? 0 : info.configIndex()) + random.nextInt(3);
        List<Member> voters = info == null ? List.of(m(1, 1)) : info.members();
        List<Member> outgoing = info == null || random.nextBoolean() ? List.of() : info.voters();
        return new RoutingChange.ReportConfiguration(
                g(group), Math.max(1, index), voters, outgoing, List.of());
    }

    private MetadataEntry trust(EntryKind kind, MetadataView view) {
        CaCertificate staged = view.trust().staged();
        CaCertificate named = staged == null || random.nextInt(8) == 0 ? ca() : staged;
        return switch (kind) {
            case CA_ESTABLISH -> new CaTrustChange.Establish(ca());
            case CA_STAGE -> new CaTrustChange.Stage(ca());
            case CA_NODE_REISSUED -> new CaTrustChange.NodeReissued(anyNode(), named.sha256());
            case CA_FINALIZE -> new CaTrustChange.Finalize(named.sha256());
            default -> new CaTrustChange.Abandon(named.sha256());
        };
    }

    private MetadataEntry nodeKey(EntryKind kind, MetadataView view) {
        List<Identities.StagedKey> all = view.identities().staged();
        NodeId id = all.isEmpty() || random.nextInt(3) == 0 ? anyNode() : pick(all).node();
        NodeInfo node = view.topology().node(id);
        Bytes current = node == null || node.spkiPin().isEmpty() ? pin(1) : node.spkiPin();
        Bytes staged = view.identities().stagedKey(id);
        Bytes next = staged.isEmpty() ? pin(40 + number(40)) : staged;
        if (next.equals(current)) {
            next = pin(0);
        }
        return switch (kind) {
            case NODE_KEY_STAGE -> new NodeKeyChange.Stage(id, current, next);
            case NODE_KEY_CONFIRM -> new NodeKeyChange.Confirm(id, next);
            default -> new NodeKeyChange.Abandon(id, next);
        };
    }

    private MetadataEntry token(EntryKind kind, MetadataView view) {
        Bytes hash = pin(120 + number(3));
        long now = view.stampMicros();
        if (random.nextBoolean()) {
            for (JoinTokenState other : view.tokens().tokens()) {
                hash =
                        other.lifecycle() == JoinTokenState.Lifecycle.IN_FLIGHT
                                ? other.hash()
                                : hash;
            }
        }
        JoinTokenState token = view.tokens().token(hash);
        JoinTokenState.Presenter bound = token == null ? null : token.presenter();
        Bytes key = bound == null || random.nextInt(4) == 0 ? key() : bound.spkiSha256();
        NodeId node = n(view.topology().nextNodeId());
        if (bound != null && bound.spkiSha256().equals(key)) {
            node = bound.node();
        }
        return switch (kind) {
            case TOKEN_REGISTER -> new JoinTokenTransition.Register(hash, now + number(60_000));
            case TOKEN_BEGIN_IN_FLIGHT ->
                    new JoinTokenTransition.BeginInFlight(
                            hash, new JoinTokenState.Presenter(key, node, now + number(9) * 1000L));
            case TOKEN_MARK_CONSUMED -> new JoinTokenTransition.MarkConsumed(hash, key, node);
            case TOKEN_REVERT_IN_FLIGHT -> new JoinTokenTransition.RevertInFlight(hash, key);
            case TOKEN_MARK_EXPIRED -> new JoinTokenTransition.MarkExpired(hash);
            default -> new JoinTokenTransition.MarkAborted(hash);
        };
    }

    private MetadataEntry descriptorChange(EntryKind kind, MetadataView view) {
        DescriptorId id = descriptor(pick(TABLES));
        NodeId node = anyNode();
        long until = view.stampMicros() + number(9) * 1000L;
        long incarnation = incarnation(view, node);
        return switch (kind) {
            case DESCRIPTOR_LEASE_GRANT ->
                    new DescriptorChange.LeaseGrant(
                            new DescriptorLease(id, number(5), node, incarnation, until));
            case DESCRIPTOR_LEASE_RELEASE ->
                    new DescriptorChange.LeaseRelease(node, incarnation, List.of(id));
            case DESCRIPTOR_DRAIN_START -> new DescriptorChange.DrainStart(id, number(5), until);
            case DESCRIPTOR_DRAIN_ATTEMPT ->
                    new DescriptorChange.DrainAttempt(
                            new DescriptorTable.Drain(id, number(5), until), number(3));
            case DESCRIPTOR_DRAIN_WITHDRAWAL -> new DescriptorChange.DrainWithdrawal(id, number(3));
            default -> new DescriptorChange.DrainEnd(id);
        };
    }

    private MetadataEntry migration(EntryKind kind, MetadataView view) {
        List<MigrationStateTable.Row> rows = view.migrations().rows();
        MigrationStateTable.Row row = rows.isEmpty() ? null : pick(rows);
        if (kind == EntryKind.MIGRATION_ABORT) {
            UUID id = row == null ? new UUID(1, 1) : row.id();
            List<Compensation> steps = row == null ? List.of() : Compensation.of(row);
            return new MigrationChange.Abort(id, "x", steps);
        }
        if (row == null || random.nextInt(4) == 0) {
            MigrationPayload.AddLearner origin =
                    new MigrationPayload.AddLearner(
                            v(number(3)), anyNode(), anyNode(), g(1), 1, 1, List.of());
            return MigrationChange.Checkpoint.of(new UUID(1, number(400)), 0, origin);
        }
        MigrationPayload payload = after(row);
        MigrationChange.Checkpoint good =
                MigrationChange.Checkpoint.of(row.id(), row.attempt(), payload);
        return random.nextInt(5) > 0
                ? good
                : new MigrationChange.Checkpoint(
                        good.id(),
                        good.attempt(),
                        good.phase(),
                        good.payload(),
                        good.crc32c() ^ 1,
                        UnknownFields.NONE);
    }

    private MetadataEntry merge(EntryKind kind, MetadataView view) {
        List<VShardMoves.Merge> merges = view.vshardMoves().merges();
        GroupId last =
                view.routing().groups().isEmpty() ? g(1) : view.routing().groups().getLast().id();
        return kind == EntryKind.GROUP_MERGE_BEGIN
                ? new GroupMerge.Begin(last, g(number(3)))
                : new GroupMerge.Complete(merges.isEmpty() ? last : pick(merges).group());
    }

    private MetadataEntry restoreStep(MetadataView view) {
        RestoreState present = RestoreState.in(view.settings());
        RestoreState.Stage stage = pick(List.of(RestoreState.Stage.values()));
        return new RestoreStep(
                present == null ? new RestoreState("b", 0, stage) : present.at(stage));
    }

    private MetadataEntry vshardMove(EntryKind kind, MetadataView view) {
        List<VShardMoves.Row> rows = view.vshardMoves().rows();
        if (rows.isEmpty() || kind == EntryKind.VSHARD_MOVE_PREPARE) {
            int vshard = random.nextInt(8);
            return new VShardMove.Prepare(v(vshard), g(1 + vshard % 2), g(number(3)), number(9));
        }
        VShardMoves.Row row = pick(rows);
        long epoch = row.epoch() - random.nextInt(4) / 3;
        if (kind == EntryKind.VSHARD_MOVE_ABANDONED) {
            return new VShardMove.Abandoned(row.vshard(), epoch);
        }
        return kind == EntryKind.VSHARD_MOVE_CANCEL
                ? new VShardMove.Cancel(row.vshard(), epoch)
                : new VShardMove.Cancelled(row.vshard(), epoch);
    }

    private static MigrationPayload after(MigrationStateTable.Row row) {
        MigrationPayload.AddLearner origin = row.origin();
        return switch (row.phase()) {
            case ADD_LEARNER -> new MigrationPayload.CatchUp(row.vshard(), 7);
            case CATCH_UP ->
                    new MigrationPayload.PromoteLearner(
                            row.vshard(), origin.target(), origin.group());
            case PROMOTE_LEARNER ->
                    new MigrationPayload.LeadershipTransfer(
                            row.vshard(), true, origin.target(), origin.group());
            case LEADERSHIP_TRANSFER ->
                    new MigrationPayload.Cutover(row.vshard(), origin.target(), origin.group());
            case CUTOVER, COMPLETE -> new MigrationPayload.Complete(row.vshard(), 9, false);
        };
    }

    private static long incarnation(MetadataView view, NodeId id) {
        NodeInfo node = view.topology().node(id);
        return node == null ? 0 : node.incarnation();
    }

    private VersionRange wire() {
        return new VersionRange(0, 3 + random.nextInt(3));
    }

    private CaCertificate ca() {
        return Samples.ca("ca" + number(30));
    }

    private Bytes key() {
        return pin(number(100));
    }

    /// The last node in that state, which probably has no replicas, or any node.
    private NodeId nodeIn(MetadataView view, NodeState state) {
        if (random.nextBoolean()) {
            for (NodeInfo node : view.topology().nodes().reversed()) {
                if (node.state() == state) {
                    return node.id();
                }
            }
        }
        return anyNode();
    }

    private NodeId anyNode() {
        return n(number(7));
    }

    private int number(int max) {
        return 1 + random.nextInt(max);
    }

    private <T> T pick(List<T> from) {
        return from.get(random.nextInt(from.size()));
    }
}
