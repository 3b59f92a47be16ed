package dev.quorate.internal.placement;

import dev.quorate.internal.metadata.ClusterSettings;
import dev.quorate.metadata.Decision;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The nodes that may have replicas, by their labels: operators' conditions for all groups and for
/// single ones, kept as cluster settings.
///
/// ```text
/// conditions = condition { " " condition }       all of them must hold
/// condition  = key ( "=" | "!=" ) value { "," value }
/// ```
///
/// The key is a label or `node`, the node's number. `=` requires one of the values, and `!=`
/// excludes nodes with one of them. The constraints do not apply to group 0, which every node has.
///
/// Placement prefers nodes that satisfy them. If there are too few, it uses others: a group with
/// all its replicas in the wrong place is better than one that loses its majority.
public final class PlacementConstraints {
    /// All nodes must support this cluster version: an older leader of group 0 would ignore
    /// constraints, and move the replicas back.
    public static final int VERSION = Decision.VERSION;

    private static final String NODE = "node";
    private static final Pattern CONDITION =
            Pattern.compile(
                    "([A-Za-z0-9][A-Za-z0-9._-]*)(!?=)([A-Za-z0-9._-]+(?:,[A-Za-z0-9._-]+)*)");

    private final MetadataView view;

    /// The conditions by their setting; placement asks for them very often.
    private final Map<String, List<Condition>> parsed = new HashMap<>();

    private final List<Condition> leaders;

    /// One condition.
    private record Condition(String key, boolean excludes, List<String> values) {
        boolean allows(NodeInfo node) {
            return values.contains(valueOf(node)) != excludes;
        }

        /// The node's value; empty if it has none.
        String valueOf(NodeInfo node) {
            return key.equals(NODE)
                    ? Long.toString(node.id().value())
                    : node.labels().getOrDefault(key, "");
        }
    }

    public PlacementConstraints(MetadataView view) {
        this.view = view;
        leaders = parse(ofLeaders());
        // the settings of single groups follow that for all
        String first = ClusterSettings.CONSTRAINTS;
        for (Map.Entry<String, String> setting : view.settings().tailMap(first).entrySet()) {
            if (!setting.getKey().startsWith(first)) {
                break;
            }
            if (!setting.getValue().isBlank() && isInUse(setting.getKey())) {
                parsed.put(setting.getKey(), parse(setting.getValue()));
            }
        }
    }

    /// Whether the setting is for all groups or one that exists: those of merged groups remain.
    private boolean isInUse(String setting) {
        String group = setting.substring(ClusterSettings.CONSTRAINTS.length());
        return group.isEmpty()
                || (group.matches("\\.\\d{1,18}")
                        && view.routing().group(new GroupId(Long.parseLong(group.substring(1))))
                                != null);
    }

    /// The setting with the conditions for a group.
    ///
    /// @param group null for all groups
    public static String setting(@Nullable GroupId group) {
        return ClusterSettings.CONSTRAINTS + (group == null ? "" : "." + group.value());
    }

    /// The conditions that apply to a group, those for all groups first; empty if there are none.
    public String of(GroupId group) {
        return (own(null) + " " + own(group)).strip();
    }

    /// The conditions that are set for this group only, or for all if it is null.
    String own(@Nullable GroupId group) {
        return view.settings().getOrDefault(setting(group), "");
    }

    /// Whether two groups have the same conditions, so that data of one may move to the other.
    boolean areEqual(GroupId one, GroupId other) {
        return own(one).equals(own(other));
    }

    /// Whether no group has any.
    boolean isEmpty() {
        return parsed.isEmpty();
    }

    /// Whether the node may have a replica of the group.
    boolean allow(GroupId group, NodeId id) {
        NodeInfo node = view.topology().node(id);
        return parsed.isEmpty()
                || group.equals(GroupId.METADATA)
                || node == null
                || (allow(setting(null), node) && allow(setting(group), node));
    }

    private boolean allow(String setting, NodeInfo node) {
        return parsed.getOrDefault(setting, List.of()).stream()
                .allMatch(condition -> condition.allows(node));
    }

    /// The conditions on the nodes that should lead; empty if there are none.
    public String ofLeaders() {
        return view.settings().getOrDefault(ClusterSettings.LEADERS, "");
    }

    /// Whether the node satisfies the conditions on leaders.
    boolean prefersAsLeader(NodeId id) {
        if (leaders.isEmpty()) {
            return true;
        }
        NodeInfo node = view.topology().node(id);
        return node != null && leaders.stream().allMatch(condition -> condition.allows(node));
    }

    /// Verifies new conditions on leaders.
    ///
    /// @throws IllegalArgumentException if they cannot be read, or no node satisfies them
    public void verifyLeaders(String conditions) {
        verifySyntax(conditions);
        List<Condition> wanted = parse(conditions);
        if (view.topology().nodes().stream()
                .noneMatch(node -> wanted.stream().allMatch(one -> one.allows(node)))) {
            List<String> hints = new ArrayList<>(remarks(conditions));
            hints.addFirst("No node satisfies \"%s\".".formatted(conditions));
            hints.add(
                    "All conditions must hold; write alternatives as zone=a,b. `quorate nodes`"
                            + " shows the labels.");
            throw new IllegalArgumentException(String.join(" ", hints));
        }
    }

    /// Nodes with a replica of the group although they do not satisfy its conditions.
    public List<NodeId> violatedBy(GroupId group) {
        GroupInfo known = view.routing().group(group);
        List<Member> members = known == null ? List.of() : known.members();
        return members.stream().map(Member::node).filter(node -> !allow(group, node)).toList();
    }

    /// Verifies that new conditions can be satisfied.
    ///
    /// @param group null for all groups
    /// @param conditions empty for none
    /// @throws IllegalArgumentException if they cannot be read, or a group would have too few
    ///   nodes; the message gives the cause
    public void verify(@Nullable GroupId group, String conditions) {
        verifySyntax(conditions);
        if (group != null
                && (group.equals(GroupId.METADATA) || view.routing().group(group) == null)) {
            throw new IllegalArgumentException("There is no group of data " + group + ".");
        }
        int needed = Placement.replicationFactor(view);
        for (GroupInfo info : view.routing().groups()) {
            boolean isConcerned = group == null || group.equals(info.id());
            if (!isConcerned || info.id().equals(GroupId.METADATA)) {
                continue;
            }
            String all = conditions + " " + own(group == null ? info.id() : null);
            List<Condition> wanted = parse(all);
            List<NodeId> matching =
                    new NodeInventory(view, SilentNodes.NONE)
                            .usable().stream()
                                    .filter(id -> {
                                        NodeInfo node = view.topology().node(id);
                                        return node != null
                                                && wanted.stream()
                                                        .allMatch(one -> one.allows(node));
                                    })
                                    .toList();
            if (matching.size() < needed && !wanted.isEmpty()) {
                String cause =
                        "%s needs %d nodes, and only %d satisfy \"%s\": %s."
                                .formatted(
                                        info.id(), needed, matching.size(), all.strip(), matching);
                List<String> hints = new ArrayList<>(remarks(conditions));
                hints.addFirst(cause);
                hints.add("Label or add nodes first.");
                throw new IllegalArgumentException(String.join(" ", hints));
            }
        }
    }

    private static void verifySyntax(String conditions) {
        for (String word : words(conditions)) {
            if (!CONDITION.matcher(word).matches()) {
                throw new IllegalArgumentException(
                        "\"%s\" is not a condition such as zone=a,b or disk!=slow or node!=4."
                                .formatted(word));
            }
        }
    }

    /// Labels and values in conditions that no node has, as sentences: probably they are misspelt,
    /// and an exclusion has no effect yet.
    public List<String> remarks(String conditions) {
        List<String> remarks = new ArrayList<>();
        for (Condition condition : parse(conditions)) {
            TreeSet<String> known = new TreeSet<>();
            view.topology().nodes().forEach(node -> known.add(condition.valueOf(node)));
            known.remove("");
            for (String value : condition.values()) {
                if (!known.contains(value)) {
                    remarks.add(
                            "No node has %s=%s%s."
                                    .formatted(
                                            condition.key(),
                                            value,
                                            known.isEmpty() ? "" : "; the values are " + known));
                }
            }
        }
        return remarks;
    }

    /// Reads the conditions, without those that are invalid: other programs can write settings,
    /// too.
    private static List<Condition> parse(String conditions) {
        List<Condition> valid = new ArrayList<>();
        for (String word : words(conditions)) {
            Matcher parts = CONDITION.matcher(word);
            if (parts.matches()) {
                valid.add(
                        new Condition(
                                parts.group(1),
                                parts.group(2).equals("!="),
                                List.of(parts.group(3).split(","))));
            }
        }
        return valid;
    }

    private static List<String> words(String conditions) {
        return Arrays.stream(conditions.split(" ")).filter(word -> !word.isEmpty()).toList();
    }
}
