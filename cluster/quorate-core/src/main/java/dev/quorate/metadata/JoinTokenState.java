package dev.quorate.metadata;

import dev.quorate.internal.metadata.Sha256;
import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The state of one join token.
///
/// @param hash SHA-256 of the token's secret
/// @param expiresAtMicros log time from which it can no longer be presented
/// @param attempt number of times it was bound to a key
/// @param presenter the key that it is bound to; null for none
/// @param history its transitions, oldest first, at most [#HISTORY_MAX]
public record JoinTokenState(
        Bytes hash,
        Lifecycle lifecycle,
        long expiresAtMicros,
        int attempt,
        @Nullable Presenter presenter,
        List<Step> history) {
    /// Number of transitions that are kept; older ones are dropped.
    public static final int HISTORY_MAX = 32;

    /// Maximum number of different keys that a token is bound to.
    public static final int ATTEMPTS_MAX = 16;

    /// Longest reservation of a token for one key, in microseconds of log time: an hour.
    public static final long LEASE_MICROS_MAX = 3_600_000_000L;

    /// The lifecycle of a token.
    public enum Lifecycle {
        /// Can be presented.
        ISSUED(1),
        /// Bound to a key whose certificate may have been issued.
        IN_FLIGHT(2),
        /// Used: the node that presented it has arrived.
        CONSUMED(3),
        /// Expired.
        EXPIRED(4),
        /// Withdrawn.
        ABORTED(5);

        private static final List<Lifecycle> ALL = List.of(values());

        private final int code;

        Lifecycle(int code) {
            this.code = code;
        }

        public int code() {
            return code;
        }

        public static @Nullable Lifecycle ofCode(long code) {
            return code >= 1 && code <= ALL.size() ? ALL.get((int) code - 1) : null;
        }
    }

    /// The key that presented a token.
    ///
    /// @param spkiSha256 SHA-256 of the key's SubjectPublicKeyInfo
    /// @param node the id that is reserved for it
    /// @param leaseUntilMicros log time until which no other key may present the token
    public record Presenter(Bytes spkiSha256, NodeId node, long leaseUntilMicros) {
        public Presenter {
            Sha256.require("a key pin", spkiSha256);
            GroupInfo.requireNotNegative("lease", leaseUntilMicros);
        }

        Presenter until(long micros) {
            return new Presenter(spkiSha256, node, Math.max(leaseUntilMicros, micros));
        }
    }

    /// One transition, for the audit log.
    ///
    /// @param index entry of group 0's log that caused it
    /// @param stampMicros log time of that entry
    /// @param lifecycle the new state
    /// @param presenter the key that the token was bound to then; null for none
    public record Step(
            long index, long stampMicros, Lifecycle lifecycle, @Nullable Presenter presenter) {
        public Step {
            GroupInfo.requireNotNegative("index", index);
            GroupInfo.requireNotNegative("log time", stampMicros);
        }
    }

    public JoinTokenState {
        Sha256.require("a token hash", hash);
        GroupInfo.requireNotNegative("expiry", expiresAtMicros);
        GroupInfo.requireNotNegative("attempt", attempt);
        history = List.copyOf(history);
        if (history.isEmpty() || history.size() > HISTORY_MAX) {
            throw new IllegalArgumentException(
                    "a token has 1.." + HISTORY_MAX + " steps, not " + history.size());
        }
        boolean bound = lifecycle == Lifecycle.IN_FLIGHT || lifecycle == Lifecycle.CONSUMED;
        if (bound != (presenter != null)) {
            throw new IllegalArgumentException("a token in flight or consumed has a presenter");
        }
    }

    /// Whether the token can never be presented again.
    public boolean isSpent() {
        return switch (lifecycle) {
            case ISSUED, IN_FLIGHT -> false;
            case CONSUMED, EXPIRED, ABORTED -> true;
        };
    }

    /// Whether the token has expired at that log time.
    public boolean isExpired(long stampMicros) {
        return stampMicros >= expiresAtMicros;
    }

    /// Whether the token is, or was when it was used, bound to this key.
    boolean isBoundTo(Bytes spkiSha256) {
        return presenter != null && presenter.spkiSha256().equals(spkiSha256);
    }

    /// The last step's index in group 0's log.
    public long lastIndex() {
        return history.getLast().index();
    }

    /// A copy after one more transition.
    public JoinTokenState next(
            long index, long stampMicros, Lifecycle to, @Nullable Presenter nextPresenter) {
        List<Step> steps = new ArrayList<>(history);
        if (steps.size() == HISTORY_MAX) {
            steps.removeFirst();
        }
        steps.add(new Step(index, stampMicros, to, nextPresenter));
        boolean another =
                to == Lifecycle.IN_FLIGHT
                        && nextPresenter != null
                        && !isBoundTo(nextPresenter.spkiSha256());
        return new JoinTokenState(
                hash, to, expiresAtMicros, another ? attempt + 1 : attempt, nextPresenter, steps);
    }

    /// A copy with a longer reservation, which is not recorded as a transition.
    public JoinTokenState prolonged(long untilMicros) {
        return presenter == null
                ? this
                : new JoinTokenState(
                        hash,
                        lifecycle,
                        expiresAtMicros,
                        attempt,
                        presenter.until(untilMicros),
                        history);
    }
}
