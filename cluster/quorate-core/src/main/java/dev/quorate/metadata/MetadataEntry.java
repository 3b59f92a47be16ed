package dev.quorate.metadata;

import dev.quorate.internal.metadata.ClusterSettings;
import dev.quorate.internal.metadata.Sha256;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One cluster-wide fact or command: an entry of group 0's log. The metadata state changes only
/// through these entries.
///
/// Every kind keeps the encoded fields that this build does not know, so that data of a newer build
/// is not lost when an older one passes the entry on.
///
/// A *command* takes effect when it is applied. A *report*, such as `ReportConfiguration`,
/// `RemoveMember`, `ReportQuarantine`, `ReassignVShard` or `LeadershipTransfer`, records what
/// another group's log has decided (rule R17). It never changes that group, and only a newer report
/// replaces an older one.
public sealed interface MetadataEntry
        permits MetadataEntry.Batch,
                MetadataEntry.CatalogDdl,
                MetadataEntry.CatalogDdlAudited,
                MetadataEntry.ClusterVersionBump,
                MetadataEntry.DenyNode,
                MetadataEntry.PinNodeIdentity,
                MetadataEntry.RevokeIdentity,
                MetadataEntry.SetClusterSetting,
                MetadataEntry.DropUnusedSettings,
                MetadataEntry.SetPlacement,
                MetadataEntry.SurrogateAlloc,
                CaTrustChange,
                CatalogEntry,
                Decision,
                DescriptorChange,
                GroupMerge,
                JoinTokenTransition,
                MigrationChange,
                NodeKeyChange,
                RegistryChange,
                RestoreStep,
                RoutingChange,
                TopologyChange,
                VShardMove {
    /// Fields that a newer build added; empty for entries made by this one.
    UnknownFields unknown();

    /// Applies its children in order at one index, all or none.
    ///
    /// @param entries may contain batches, up to
    ///   [dev.quorate.internal.metadata.EntryEnvelope#BATCH_DEPTH_MAX] levels
    record Batch(List<MetadataEntry> entries, UnknownFields unknown) implements MetadataEntry {
        public Batch {
            entries = List.copyOf(entries);
        }

        /// Creates a batch without unknown fields.
        public Batch(List<? extends MetadataEntry> entries) {
            this(List.copyOf(entries), UnknownFields.NONE);
        }
    }

    /// A change of the embedding application's own catalog: opaque here, only counted.
    record CatalogDdl(Bytes payload, UnknownFields unknown) implements MetadataEntry {
        /// Creates an entry without unknown fields.
        public CatalogDdl(Bytes payload) {
            this(payload, UnknownFields.NONE);
        }
    }

    /// A [CatalogDdl] with its author.
    record CatalogDdlAudited(Bytes payload, CatalogChange.Author author, UnknownFields unknown)
            implements MetadataEntry {
        /// Creates an entry without unknown fields.
        public CatalogDdlAudited(Bytes payload, CatalogChange.Author author) {
            this(payload, author, UnknownFields.NONE);
        }
    }

    /// Allocates the numbers after `from` up to `to` to the proposer; they are never allocated
    /// again.
    ///
    /// @param from the highest allocated number, as the proposer saw it; rejected when outdated
    /// @param to the new highest number
    record SurrogateAlloc(long from, long to, UnknownFields unknown) implements MetadataEntry {
        public SurrogateAlloc {
            if (from < 0 || to <= from) {
                throw new IllegalArgumentException(
                        "numbers are taken upwards, not from " + from + " to " + to);
            }
        }

        /// Creates an entry without unknown fields.
        public SurrogateAlloc(long from, long to) {
            this(from, to, UnknownFields.NONE);
        }
    }

    /// Raises the version of the wire and entry formats that the cluster may use.
    ///
    /// @param from the current version, as the proposer saw it; rejected when outdated
    /// @param to the new version; every node must support it
    record ClusterVersionBump(int from, int to, UnknownFields unknown) implements MetadataEntry {
        public ClusterVersionBump {
            if (from < 0 || to <= from || to > VersionRange.VERSION_MAX) {
                throw new IllegalArgumentException(
                        "the cluster version must rise within 0.."
                                + VersionRange.VERSION_MAX
                                + ", not go from "
                                + from
                                + " to "
                                + to);
            }
        }

        /// Creates an entry without unknown fields.
        public ClusterVersionBump(int from, int to) {
            this(from, to, UnknownFields.NONE);
        }
    }

    /// Binds a node's identity to a key: a node that proves possession of the key is that node,
    /// whatever its address.
    ///
    /// @param spkiSha256 SHA-256 of the key's SubjectPublicKeyInfo, 32 bytes
    record PinNodeIdentity(NodeId node, Bytes spkiSha256, UnknownFields unknown)
            implements MetadataEntry {
        public PinNodeIdentity {
            if (spkiSha256.length() != NodeInfo.PIN_LENGTH) {
                throw new IllegalArgumentException(
                        "a key pin is a SHA-256 of "
                                + NodeInfo.PIN_LENGTH
                                + " bytes, not of "
                                + spkiSha256.length());
            }
        }

        /// Creates an entry without unknown fields.
        public PinNodeIdentity(NodeId node, Bytes spkiSha256) {
            this(node, spkiSha256, UnknownFields.NONE);
        }
    }

    /// Revokes a key for ever, with any certificate. Applies to existing links too, as soon as a
    /// node has applied the entry.
    ///
    /// @param node the node whose keys are all revoked; null if `spkiSha256` is given
    /// @param spkiSha256 the key to revoke; empty if `node` is given
    /// @param reason for the audit
    record RevokeIdentity(
            @Nullable NodeId node, Bytes spkiSha256, String reason, UnknownFields unknown)
            implements MetadataEntry {
        /// Maximum number of characters of a reason.
        public static final int REASON_LENGTH_MAX = 256;

        public RevokeIdentity {
            if ((node == null) == spkiSha256.isEmpty()) {
                throw new IllegalArgumentException("either a node or a key is revoked");
            }
            if (node == null) {
                Sha256.require("a key pin", spkiSha256);
            }
            if (reason.length() > REASON_LENGTH_MAX) {
                throw new IllegalArgumentException(
                        "a reason has at most " + REASON_LENGTH_MAX + " characters");
            }
        }

        /// Revokes all keys of a node.
        public static RevokeIdentity ofNode(NodeId node, String reason) {
            return new RevokeIdentity(node, Bytes.EMPTY, reason, UnknownFields.NONE);
        }

        /// Revokes one key.
        public static RevokeIdentity ofKey(Bytes spkiSha256, String reason) {
            return new RevokeIdentity(/* node= */ null, spkiSha256, reason, UnknownFields.NONE);
        }
    }

    /// Revokes all keys of a node for ever, unless one of its groups would lose its majority. This
    /// is checked when the entry is applied, against the state at that time: of two such entries
    /// that would be harmless alone, the second is rejected.
    ///
    /// @param reason for the audit
    /// @param silent other nodes that did not answer the proposer, ascending; they count as lost,
    ///   because the state does not contain reachability
    record DenyNode(
            NodeId node, String reason, List<NodeId> silent, Care care, UnknownFields unknown)
            implements MetadataEntry {
        /// Whether a group may lose its majority.
        public enum Care {
            /// It must not.
            SAFE,
            /// It may: the operator has decided so.
            FORCED
        }

        public DenyNode {
            if (reason.length() > RevokeIdentity.REASON_LENGTH_MAX) {
                throw new IllegalArgumentException(
                        "a reason has at most " + RevokeIdentity.REASON_LENGTH_MAX + " characters");
            }
            if (silent.size() > ClusterTopology.NODES_MAX) {
                throw new IllegalArgumentException(silent.size() + " silent nodes are too many");
            }
            for (int i = 1; i < silent.size(); i++) {
                if (silent.get(i - 1).compareTo(silent.get(i)) >= 0) {
                    throw new IllegalArgumentException(
                            "silent nodes are listed in ascending order");
                }
            }
            silent = List.copyOf(silent);
        }

        /// Creates an entry without unknown fields.
        public DenyNode(NodeId node, String reason, Collection<NodeId> silent, Care care) {
            this(
                    node,
                    reason,
                    silent.stream().distinct().sorted().toList(),
                    care,
                    UnknownFields.NONE);
        }
    }

    /// Removes the settings that are empty, and the constraints of removed groups
    /// ([dev.quorate.internal.metadata.Leftovers]).
    record DropUnusedSettings(UnknownFields unknown) implements MetadataEntry {
        /// Creates an entry without unknown fields.
        public DropUnusedSettings() {
            this(UnknownFields.NONE);
        }
    }

    /// Sets one cluster-wide setting; [ClusterSettings] defines which can be set only once.
    record SetClusterSetting(String key, String value, UnknownFields unknown)
            implements MetadataEntry {
        public SetClusterSetting {
            if (key.isEmpty() || key.length() > ClusterSettings.KEY_LENGTH_MAX) {
                throw new IllegalArgumentException(
                        "a setting's key has 1.."
                                + ClusterSettings.KEY_LENGTH_MAX
                                + " characters, not "
                                + key.length());
            }
            if (value.length() > ClusterSettings.VALUE_LENGTH_MAX) {
                throw new IllegalArgumentException(
                        "the value of setting "
                                + key
                                + " has "
                                + value.length()
                                + " characters; at most "
                                + ClusterSettings.VALUE_LENGTH_MAX
                                + " are allowed");
            }
        }

        /// Creates an entry without unknown fields.
        public SetClusterSetting(String key, String value) {
            this(key, value, UnknownFields.NONE);
        }
    }

    /// Assigns a group's replicas. For a new group this also creates it, with its members as the
    /// first voters. For an existing group it is the target, and the group's own log decides the
    /// steps towards it.
    ///
    /// @param members in order of preference as leader; new replica ids must be the next ones in
    ///   order ([MetadataView#nextReplicaId()] and up)
    record SetPlacement(
            GroupId group, List<Member> members, List<Member> listeners, UnknownFields unknown)
            implements MetadataEntry {
        public SetPlacement {
            members = GroupInfo.distinct(group, members);
            listeners = GroupInfo.distinct(group, listeners, GroupInfo.LISTENERS_MAX);
            GroupInfo.requireApart(group, members, listeners);
            if (members.isEmpty()) {
                throw new IllegalArgumentException(group + " needs at least one member");
            }
        }

        /// Creates an entry without unknown fields.
        public SetPlacement(GroupId group, List<Member> members, List<Member> listeners) {
            this(group, members, listeners, UnknownFields.NONE);
        }

        /// Creates an entry without learners and unknown fields.
        public SetPlacement(GroupId group, List<Member> members) {
            this(group, members, List.of());
        }
    }
}
