package dev.quorate.internal.lane;

import dev.quorate.api.StateMachine;
import dev.quorate.api.StateScan;
import dev.quorate.check.Aspect;
import dev.quorate.internal.boundary.UserCode;
import dev.quorate.internal.check.CheckMessage.Finding;
import dev.quorate.internal.check.CheckMessage.Scanned;
import dev.quorate.internal.check.CheckMessage.Stage;
import dev.quorate.internal.check.CheckMessage.Unable;
import dev.quorate.internal.check.Digests;
import dev.quorate.internal.read.HeldViews;
import dev.quorate.internal.session.SessionKey;
import dev.quorate.internal.shard.ShardRow;
import dev.quorate.internal.transaction.LockRows;
import dev.quorate.internal.types.Hash64;
import dev.quorate.types.VShardId;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The digest of one replica's state at one log index, computed in small steps from a view.
final class StateDigest implements HeldViews.View {
    /// A leader that waits for the digest asks at least once a second.
    static final HeldViews.Kind<StateDigest> KIND =
            new HeldViews.Kind<>(StateDigest.class, 1, 10_000_000_000L);

    private static final int REASON_LENGTH_MAX = 200;

    private final long index;
    private final UserCode code;
    private final Digests.Sum sum = new Digests.Sum();
    private @Nullable StateScan scan;
    private long format;
    private Finding finding = Stage.WORKING;

    /// Opens a view of the machine, which has applied exactly the entries up to `index`.
    StateDigest(
            StateMachine machine, UserCode code, long index, long stampMicros, int clusterVersion) {
        this.index = index;
        this.code = code;
        try {
            machine.remembered().forEach(row -> addRemembered(row, stampMicros));
            format = machine.stateFormat();
            scan = machine.scan(clusterVersion);
            if (scan == null) {
                finding = new Scanned(sum.digests(), /* hasData= */ false);
            }
        } catch (Throwable failure) {
            finding = failed(failure);
        }
    }

    private void addRemembered(StateMachine.Remembered row, long stampMicros) {
        long hash = Hash64.of(row.name());
        if (ShardRow.isOne(row.name())) {
            ShardRow shard = ShardRow.of(row.name());
            boolean isUnclean = shard.state() == ShardRow.State.AWAY && !row.result().isEmpty();
            sum.add(Aspect.OWNERSHIP, shard.vshard().value(), Hash64.of(hash, isUnclean ? 1 : 0));
        } else if (LockRows.isOne(row.name())) {
            sum.add(Aspect.SESSIONS, Digests.NO_VSHARD, Hash64.of(hash, row.result()));
        } else {
            SessionKey key = SessionKey.decode(row.name());
            // an expired row is deleted with some later command, and has no effect until then
            if (key.notAfterMicros() >= stampMicros) {
                sum.add(Aspect.SESSIONS, key.vShard(), hash);
            }
        }
    }

    long index() {
        return index;
    }

    Finding finding() {
        return finding;
    }

    /// Whether the view is open.
    boolean isRunning() {
        return scan != null;
    }

    /// Reads the next rows.
    ///
    /// @return how many bytes it has read
    long step(int bytesMax) {
        try {
            StateScan.Page page = Objects.requireNonNull(scan).next(bytesMax);
            for (StateScan.Row row : page.rows()) {
                VShardId vshard = row.vshard();
                sum.add(
                        Aspect.DATA,
                        vshard == null ? Digests.NO_VSHARD : vshard.value(),
                        Hash64.of(Hash64.of(row.key()), row.value()));
            }
            if (page.isLast()) {
                end(new Scanned(sum.digests(), /* hasData= */ true, format));
            }
            return page.readBytes();
        } catch (Throwable failure) {
            end(failed(failure));
            return bytesMax;
        }
    }

    /// Releases the view, if it is open.
    @Override
    public void close() {
        end(Stage.MISSED);
    }

    private void end(Finding last) {
        StateScan open = scan;
        if (open != null) {
            scan = null;
            finding = last;
            try {
                open.close();
            } catch (Throwable failure) {
                finding = failed(failure);
            }
        }
    }

    private Unable failed(Throwable failure) {
        code.failed("a scan of the state machine", failure);
        return unable(failure);
    }

    static Unable unable(Throwable failure) {
        String cause = UserCode.describe(failure);
        return new Unable(
                "its state cannot be read: "
                        + cause.substring(0, Math.min(cause.length(), REASON_LENGTH_MAX)));
    }
}
