package dev.quorate.internal.kv.client;

import dev.quorate.internal.kv.pubsub.KeyspaceEvents;
import dev.quorate.internal.kv.pubsub.PubSub;
import dev.quorate.internal.listener.client.SettingBroadcast;
import dev.quorate.internal.listener.client.SettingStore;
import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.internal.node.Scheduler;
import dev.quorate.internal.node.ServedCluster;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Stores `notify-keyspace-events` for the cluster, and applies it to this node. Thread-safe.
public final class EventSetting {
    private static final Logger LOG = LoggerFactory.getLogger(EventSetting.class);
    private static final String NAME = "redis.notify-keyspace-events";

    private final SettingStore store;
    private final PubSub pubSub;
    private final Scheduler scheduler;
    private final SettingBroadcast broadcast;
    private String applied = "";
    private CompletableFuture<Void> inForce = CompletableFuture.completedFuture(null);

    EventSetting(ServedCluster cluster, SettingStore store, PubSub pubSub) {
        this.store = store;
        this.pubSub = pubSub;
        scheduler = cluster.scheduler();
        var _ = refresh();
        broadcast = new SettingBroadcast(cluster, "quorate.kv.events", this::catchUp);
    }

    /// Changes the setting. Blocks until subscribers of all reachable nodes miss no later event.
    ///
    /// @throws RuntimeException if it may not be stored
    public void set(KeyspaceEvents events) {
        store.set(NAME, events.text());
        scheduler.join(refresh());
        broadcast.await();
    }

    private void catchUp() {
        store.catchUp();
        scheduler.join(refresh());
    }

    /// Applies the stored value. To be called regularly, for changes whose broadcast this node has
    /// missed; does not block.
    ///
    /// @return completes when no later event will be missed
    public synchronized CompletableFuture<Void> refresh() {
        String stored = store.get(NAME);
        if (!stored.equals(applied)) {
            applied = stored;
            try {
                inForce = pubSub.changeEvents(KeyspaceEvents.parse(stored));
            } catch (RefusedException _) {
                LOG.warn(
                        "The cluster setting {} has an unknown letter, and is ignored: set it with"
                                + " CONFIG SET",
                        NAME);
            }
        }
        return inForce;
    }
}
