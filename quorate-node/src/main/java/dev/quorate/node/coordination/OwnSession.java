package dev.quorate.node.coordination;

import dev.quorate.metadata.RegistryChange;
import dev.quorate.metadata.RegistryKey;
import dev.quorate.metadata.RegistryValue;
import dev.quorate.node.RejectedException;
import dev.quorate.node.UnknownException;
import dev.quorate.types.Bytes;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// This node's session with the registry of group 0: while it lasts, the node owns its values.
/// Renewed only while there are any.
///
/// The node considers its session ended earlier than group 0 does, by a third of its duration: so
/// two nodes never own a value at the same time, unless their clocks run apart by more than that.
/// Thread-safe.
final class OwnSession implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(OwnSession.class);
    private static final Duration LASTS = Duration.ofSeconds(15);
    private static final Duration VALID = LASTS.multipliedBy(2).dividedBy(3);
    private static final Duration RENEW = Duration.ofSeconds(3);

    private final MetadataClient metadata;
    private final Object renewal = new Object();
    private final Set<OwnedValue> owned = new HashSet<>();
    // values that are not needed any more but may still exist
    private final ArrayDeque<RegistryKey> obsolete = new ArrayDeque<>();
    private volatile long validUntilNanos = System.nanoTime();
    private @Nullable Thread renewing;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private boolean closed;

    OwnSession(MetadataClient metadata) {
        this.metadata = metadata;
    }

    /// Creates a value that this node owns until it is closed or the session ends.
    ///
    /// @throws RejectedException if group 0 refuses it
    /// @throws UnknownException if group 0 does not answer in time
    OwnedValue own(RegistryKey key, Bytes content) {
        RegistryValue.requireSize(content);
        synchronized (renewal) {
            if (!isValid()) {
                renew();
            }
        }
        OwnedValue value = new OwnedValue(this, key);
        synchronized (this) {
            owned.add(value);
            startRenewing();
        }
        try {
            create(key, content);
            RegistryValue there = metadata.view().registry().value(key);
            if (there == null || value.lost().isDone()) {
                throw new UnknownException("this node's session ended while it created " + key);
            }
            value.created(there.createdIndex());
            return value;
        } catch (RejectedException | UnknownException failure) {
            synchronized (this) {
                owned.remove(value);
                obsolete.add(key);
            }
            throw failure;
        }
    }

    private void create(RegistryKey key, Bytes content) {
        try {
            metadata.commit(
                    new RegistryChange.Put(key, content, metadata.self(), RegistryChange.ABSENT));
        } catch (RejectedException refused) {
            // the key is unique, so it was created by an attempt whose answer was lost
            RegistryValue there = metadata.view().registry().value(key);
            if (there == null || !metadata.self().equals(there.owner())) {
                throw refused;
            }
        }
    }

    /// Whether this node certainly owns its values now.
    boolean isValid() {
        return validUntilNanos - System.nanoTime() > 0;
    }

    /// Removes a value that is not needed any more.
    void release(OwnedValue value) {
        boolean wasOwned;
        synchronized (this) {
            wasOwned = owned.remove(value);
        }
        if (wasOwned) {
            try {
                metadata.commit(new RegistryChange.Remove(value.key(), RegistryChange.ANY));
            } catch (RejectedException | UnknownException failure) {
                synchronized (this) {
                    obsolete.add(value.key());
                    startRenewing();
                }
            }
        }
    }

    /// Renews the session. Its values are lost if it may have ended before. The caller holds
    /// `renewal`, so that no value is lost that belongs to a session another thread has just begun.
    private void renew() {
        long beganNanos = System.nanoTime();
        metadata.commit(new RegistryChange.KeepSession(metadata.self(), LASTS.toNanos() / 1_000));
        boolean hasLapsed = !isValid();
        for (OwnedValue value : ownedNow()) {
            RegistryValue there = metadata.view().registry().value(value.key());
            boolean isThere = there != null && there.createdIndex() == value.createdIndex();
            if (hasLapsed || (value.createdIndex() > 0 && !isThere)) {
                lose(value);
            }
        }
        validUntilNanos = beganNanos + VALID.toNanos();
    }

    private synchronized List<OwnedValue> ownedNow() {
        return new ArrayList<>(owned);
    }

    private void lose(OwnedValue value) {
        synchronized (this) {
            if (owned.remove(value)) {
                obsolete.add(value.key());
            }
        }
        value.lose();
    }

    private void startRenewing() {
        if (renewing == null && !closed) {
            renewing = Thread.ofVirtual().name("quorate-session").start(this::keepRenewing);
        }
    }

    private void keepRenewing() {
        while (isNeeded()) {
            try {
                Duration pause = isValid() ? RENEW : RENEW.dividedBy(10);
                if (stopped.await(pause.toMillis(), TimeUnit.MILLISECONDS)) {
                    return;
                }
                synchronized (renewal) {
                    renew();
                }
                removeObsolete();
            } catch (InterruptedException _) {
                return;
            } catch (RejectedException | UnknownException failure) {
                LOG.debug("This node's session was not renewed: {}", failure.getMessage());
                if (!isValid()) {
                    ownedNow().forEach(this::lose);
                }
            }
        }
    }

    private synchronized boolean isNeeded() {
        boolean needed = !closed && !(owned.isEmpty() && obsolete.isEmpty());
        if (!needed) {
            renewing = null;
        }
        return needed;
    }

    private void removeObsolete() {
        for (RegistryKey key = firstObsolete(); key != null; key = firstObsolete()) {
            metadata.commit(new RegistryChange.Remove(key, RegistryChange.ANY));
            synchronized (this) {
                obsolete.remove(key);
            }
        }
    }

    private synchronized @Nullable RegistryKey firstObsolete() {
        return obsolete.peek();
    }

    /// Ends the session, so that other nodes need not wait until it expires.
    @Override
    public void close() {
        boolean isUsed;
        synchronized (this) {
            closed = true;
            stopped.countDown();
            isUsed = !(owned.isEmpty() && obsolete.isEmpty());
            if (renewing != null) {
                renewing.interrupt();
            }
        }
        ownedNow().forEach(OwnedValue::lose);
        if (isUsed) {
            metadata.tryCommit(
                    new RegistryChange.EndSession(
                            metadata.self(), RegistryChange.EndSession.Cause.CLOSED));
        }
    }
}
