package dev.quorate.internal.session;

import dev.quorate.api.StateMachine.Remembered;
import dev.quorate.types.Bytes;
import dev.quorate.types.ClusterId;
import dev.quorate.types.GroupId;
import dev.quorate.types.ReplicaId;
import java.util.List;

/// The identity of a stored state (rule H2). The machine keeps it as the name of a tick's result,
/// so it is in one durable unit with the applied index. `docs/formats/requests.md` has the format.
public record StateOwner(ClusterId cluster, GroupId group, ReplicaId replica) {
    /// An identity in a state.
    ///
    /// @param index of the tick that has stored it
    public record Mark(StateOwner owner, long index) {
        /// A session key that has expired: checks of replicas skip it, and 0.4.0 drops it.
        Bytes name() {
            return new SessionKey(
                            Math.toIntExact(SessionKey.NO_VSHARD - owner.group.value()),
                            owner.cluster.high(),
                            owner.cluster.low(),
                            owner.replica.value(),
                            -index)
                    .encode();
        }
    }

    /// Whether a kept result is an identity.
    public static boolean isOne(Bytes name) {
        if (name.length() != SessionKey.BYTES) {
            return false;
        }
        SessionKey key = SessionKey.decode(name);
        return key.vShard() < SessionKey.NO_VSHARD
                && key.notAfterMicros() < 0
                && key.sequence() > 0;
    }

    /// The identities among kept results: usually one, and none in a new or an old state.
    public static List<Mark> marksIn(List<Remembered> kept) {
        return kept.stream()
                .filter(row -> isOne(row.name()))
                .map(row -> markOf(SessionKey.decode(row.name())))
                .toList();
    }

    private static Mark markOf(SessionKey key) {
        return new Mark(
                new StateOwner(
                        new ClusterId(key.clientHigh(), key.clientLow()),
                        new GroupId((long) SessionKey.NO_VSHARD - key.vShard()),
                        new ReplicaId(key.sequence())),
                -key.notAfterMicros());
    }
}
