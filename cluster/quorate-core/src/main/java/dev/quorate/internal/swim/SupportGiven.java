package dev.quorate.internal.swim;

import dev.quorate.internal.swim.SupportEffect.Given;
import dev.quorate.internal.swim.SupportEffect.Send;
import dev.quorate.internal.swim.SupportEffect.Withdrawn;
import dev.quorate.internal.swim.SupportMessage.Refusal;
import dev.quorate.internal.swim.SupportMessage.Request;
import dev.quorate.internal.swim.SupportMessage.Support;
import dev.quorate.internal.types.Moment;
import dev.quorate.types.NodeId;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The supporting side: which peers this node supports, at which epoch and until when. Support at
/// an epoch that was withdrawn is never given again.
final class SupportGiven {
    private static final class Promise {
        private Incarnation epoch;
        private long untilNanos;
        private boolean valid = true;

        Promise(Incarnation epoch, long untilNanos) {
            this.epoch = epoch;
            this.untilNanos = untilNanos;
        }
    }

    private final SupportConfig config;
    private final long boot;
    private final Map<NodeId, Promise> promises = new TreeMap<>();

    SupportGiven(SupportConfig config, long boot) {
        this.config = config;
        this.boot = boot;
    }

    /// Handles a request.
    ///
    /// @return the promise to send; null for none
    @Nullable Support requested(Moment now, NodeId from, Request request, SupportEffects out) {
        long micros = Math.min(request.durationMicros(), config.duration().toNanos() / 1_000);
        long untilNanos = now.nanos() + micros * 1_000;
        Promise promise = promises.get(from);
        if (promise == null) {
            promises.put(from, new Promise(request.epoch(), untilNanos));
            out.emit(new Given(from, request.epoch()));
        } else if (request.epoch().isAfter(promise.epoch)) {
            withdraw(from, promise, out);
            promises.put(from, new Promise(request.epoch(), untilNanos));
            out.emit(new Given(from, request.epoch()));
        } else if (!promise.valid) {
            out.emit(new Send(from, new Refusal(promise.epoch)));
            return null;
        } else if (!request.epoch().equals(promise.epoch)) {
            // a late message of an earlier boot, or a node whose epoch went back: the latter gets a
            // refusal once the promise to its later boot has expired
            return null;
        } else if (untilNanos - promise.untilNanos > 0) {
            promise.untilNanos = untilNanos;
        }
        return new Support(request.epoch(), request.round(), micros, boot);
    }

    /// Withdraws expired promises.
    void expire(Moment now, SupportEffects out) {
        promises.forEach((peer, promise) -> {
            if (now.nanos() - promise.untilNanos >= 0) {
                withdraw(peer, promise, out);
            }
        });
    }

    /// Withdraws all promises after this machine was suspended: it cannot know which expired
    /// meanwhile.
    void withdrawAll(SupportEffects out) {
        promises.forEach((peer, promise) -> withdraw(peer, promise, out));
    }

    private static void withdraw(NodeId peer, Promise promise, SupportEffects out) {
        if (promise.valid) {
            promise.valid = false;
            out.emit(new Withdrawn(peer, promise.epoch));
        }
    }

    /// Removes a peer that is no longer a member.
    void forget(NodeId peer, SupportEffects out) {
        Promise promise = promises.remove(peer);
        if (promise != null) {
            withdraw(peer, promise, out);
        }
    }

    boolean supports(NodeId peer, Incarnation epoch, Moment now) {
        Promise promise = promises.get(peer);
        return promise != null
                && promise.valid
                && promise.epoch.equals(epoch)
                && now.nanos() - promise.untilNanos < 0;
    }

    long deadlineNanos(long otherwise) {
        long earliest = otherwise;
        for (Promise promise : promises.values()) {
            if (promise.valid && promise.untilNanos - earliest < 0) {
                earliest = promise.untilNanos;
            }
        }
        return earliest;
    }
}
