package dev.quorate.internal.kv.client;

import dev.quorate.internal.kv.pubsub.PubSub;
import dev.quorate.internal.listener.client.ClientRegistry;
import dev.quorate.internal.listener.client.ListenerOptions;
import dev.quorate.internal.node.ServedCluster;
import dev.quorate.internal.remote.RemoteCalls;
import org.jspecify.annotations.Nullable;

/// What the listeners of a store share besides: subscriptions and scripts. Thread-safe.
public final class StoreClients extends ClientRegistry {
    private final PubSub pubSub;
    private final EventSetting eventSetting;
    private final ScriptCache scripts = new ScriptCache();
    private final NodeScripts nodeScripts;

    /// Creates the registry of a server without clients.
    public StoreClients(ServedCluster cluster, ListenerOptions options) {
        this(cluster, options, RemoteCalls.of(cluster));
    }

    /// Creates the registry, with the given calls for the commands `Q.*`.
    public StoreClients(
            ServedCluster cluster, ListenerOptions options, @Nullable RemoteCalls remote) {
        super(cluster, options, remote);
        this.pubSub = new PubSub(cluster);
        this.eventSetting = new EventSetting(cluster, options.settings(), pubSub);
        this.nodeScripts = new NodeScripts(cluster, scripts);
    }

    public EventSetting eventSetting() {
        return eventSetting;
    }

    public PubSub pubSub() {
        return pubSub;
    }

    public ScriptCache scripts() {
        return scripts;
    }

    public NodeScripts nodeScripts() {
        return nodeScripts;
    }
}
