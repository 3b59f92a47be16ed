package dev.quorate.internal.check;

import dev.quorate.check.Repair;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.internal.types.Prefixes;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import dev.quorate.types.ReplicaId;
import org.jspecify.annotations.Nullable;

/// The payload of a session entry that marks a position in a group's log. It changes no state.
public sealed interface CheckEntry {
    /// The cluster version from which on replicas are compared and these entries may be in a log.
    int VERSION = ClusterVersion.V4;

    /// Each replica opens a view of its state here, for a digest.
    ///
    /// @param clusterVersion whose rules the digest follows: 4 or 5
    record Compare(int clusterVersion) implements CheckEntry {}

    /// Only the source applies this entry. Every other replica stops before it, and continues from
    /// a snapshot: so all later states derive from the source's.
    ///
    /// @param repair see [Repair#id()]
    record Replace(long repair, Member source) implements CheckEntry {
        /// Whether a replica continues with its own state. The source of a later repair does too:
        /// that is the way out if this source was lost before any replica had copied it.
        ///
        /// @param latest the group's repair in a view of group 0 of any age; null for none
        public boolean spares(ReplicaId replica, @Nullable Repair latest) {
            return replica.equals(source.replica())
                    || (latest != null
                            && latest.id() > repair
                            && latest.source().replica().equals(replica)
                            && latest.phase() != Repair.Phase.FAILED);
        }
    }

    /// The payload.
    default Bytes encode() {
        BytesWriter out = new BytesWriter().u8(Prefixes.OfEntry.CHECK.code());
        return switch (this) {
            case Compare(int version) -> out.u8(2).finish();
            case Replace(long repair, Member source) ->
                    out.u8(1)
                            .i64(repair)
                            .i64(source.node().value())
                            .i64(source.replica().value())
                            .finish();
        };
    }

    /// Decodes what [#encode] wrote.
    ///
    /// @throws IllegalArgumentException if it is malformed
    static CheckEntry decode(Bytes payload) {
        BytesReader in = new BytesReader(payload);
        in.u8();
        int kind = in.below(3);
        CheckEntry entry =
                kind != 1
                        ? new Compare(kind == 0 ? ClusterVersion.V4 : ClusterVersion.V5)
                        : new Replace(
                                in.i64(),
                                new Member(new NodeId(in.i64()), new ReplicaId(in.i64())));
        in.end();
        return entry;
    }
}
