package dev.quorate.internal.sim.workload;

import dev.quorate.internal.metadata.ClaimSession;
import dev.quorate.internal.metadata.ClientClaim;
import dev.quorate.internal.metadata.ClientTable;
import dev.quorate.internal.metadata.QueuedClaim;
import dev.quorate.internal.metadata.TimedHold;
import dev.quorate.internal.sim.world.World;
import dev.quorate.internal.types.ClusterFeature;
import dev.quorate.metadata.MetadataView;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/// The invariants of client sessions, over the states of group 0 and the replies that clients have
/// got. Those that depend on time are checked only while log time is sound.
public final class SessionCheck {
    /// The name for which sessions queue.
    static final String CLAIMED = "report";

    private record Holding(long token, BooleanSupplier isTrusted) {}

    private final World world;
    private final Map<String, Holding> holdings = new TreeMap<>();
    private final Map<String, Long> timedTokens = new TreeMap<>();
    private final Set<Long> ended = new TreeSet<>();
    private final Set<String> released = new TreeSet<>();
    private final Set<Long> numbers = new TreeSet<>();
    private MetadataView newest = MetadataView.EMPTY;
    private long grants;

    public SessionCheck(World world) {
        this.world = world;
    }

    /// How often a client has got a lock or was elected.
    public long grants() {
        return grants;
    }

    /// The newest state of the clients on any node.
    public ClientTable table() {
        return newest.registry().clients();
    }

    /// Checks a state that a node has applied.
    public void applied(MetadataView view) {
        if (view.index() <= newest.index()) {
            return;
        }
        MetadataView before = newest;
        newest = view;
        for (ClaimSession session : table().sessions()) {
            ClaimSession earlier = before.registry().clients().session(session.id());
            boolean wasOver =
                    earlier == null
                            ? session.id() <= before.registry().clients().lastSession()
                            : earlier.expiresAtMicros() <= before.stampMicros();
            if (isLive(session) && (wasOver || ended.contains(session.id()))) {
                throw world.unsafe(session.label() + " is live after its end");
            }
            if (table().usage(session.user()).bytes()
                    > ClientTable.BYTES_MAX / ClientTable.SHARES) {
                throw world.unsafe(session.user() + " exceeds its quota");
            }
        }
        for (ClientClaim claim : table().claims()) {
            if (released.contains(claim.session() + " " + claim.number())) {
                throw world.unsafe("a claim exists after its release: " + claim);
            }
        }
        table().holds().forEach(hold -> checkTimed(hold, before));
    }

    private boolean isLive(ClaimSession session) {
        return session.expiresAtMicros() > newest.stampMicros();
    }

    /// A client asks to keep a timed lock for a further time.
    void keeps(String name, String holder, Duration time) {
        TimedHold hold = table().hold(name, holder);
        if (hold != null && !hold.isHeld(newest.stampMicros()) && time.isPositive()) {
            world.reach("extensions of ended locks");
        }
    }

    private void checkTimed(TimedHold hold, MetadataView before) {
        TimedHold earlier = before.registry().clients().hold(hold.name(), hold.holder());
        if (earlier != null
                && earlier.token() == hold.token()
                && !earlier.isHeld(before.stampMicros())
                && hold.isHeld(newest.stampMicros())) {
            throw world.unsafe("a timed lock is held after its end: " + hold);
        }
        if (hold.isHeld(newest.stampMicros()) && !hold.equals(table().newestHold(hold.name()))) {
            throw world.unsafe("a timed lock has a successor while it is held: " + hold);
        }
        if (hold.isHeld(newest.stampMicros())
                && hasOneLockPerName()
                && QueuedClaim.firstToken(newest.registry(), ClientClaim.LOCK, hold.name())
                        < hold.token()) {
            throw world.unsafe("a timed lock was granted while a session had its name: " + hold);
        }
        Long first = timedTokens.putIfAbsent(hold.holder(), hold.token());
        if (first != null && first != hold.token() && !world.clocksJumped()) {
            throw world.unsafe("a late copy has taken a timed lock again: " + hold);
        }
    }

    private boolean hasOneLockPerName() {
        return ClusterFeature.ONE_LOCK_PER_NAME.isIn(world.firstBuild);
    }

    /// A node has replied that a session holds the lock (rule C15).
    void locks(long token) {
        TimedHold hold = table().newestHold(CLAIMED);
        if (hasOneLockPerName()
                && hold != null
                && hold.token() < token
                && hold.isHeld(newest.stampMicros())) {
            throw world.unsafe("claim " + token + " was granted beside " + hold);
        }
    }

    /// A node has replied that a session has ended.
    void ended(long session) {
        ended.add(session);
        ClaimSession known = table().session(session);
        if (known != null && isLive(known)) {
            throw world.unsafe(known.label() + " is reported as ended, and is live");
        }
    }

    /// A node has replied that a claim is gone.
    void released(long session, long number) {
        released.add(session + " " + number);
        if (table().claim(session, number) != null) {
            throw world.unsafe("claim %d of %d is reported as gone".formatted(number, session));
        }
    }

    /// A client trusts that it is first, for as long as `isTrusted` is true.
    void leads(String name, long token, BooleanSupplier isTrusted) {
        grants++;
        Holding before = holdings.put(name, new Holding(token, isTrusted));
        if (before == null || !world.isLogTimeSound()) {
            return;
        }
        if (before.token >= token) {
            throw world.unsafe("%s has token %d after %d".formatted(name, token, before.token));
        }
        if (before.isTrusted.getAsBoolean()) {
            throw world.unsafe("%s has the holders %d and %d".formatted(name, before.token, token));
        }
    }

    void numbered(long number) {
        if (!numbers.add(number)) {
            throw world.unsafe("number " + number + " is given out twice");
        }
    }
}
