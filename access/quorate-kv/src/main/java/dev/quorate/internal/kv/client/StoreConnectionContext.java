package dev.quorate.internal.kv.client;

import dev.quorate.internal.kv.pubsub.PubSub;
import dev.quorate.internal.kv.pubsub.Subscriber;
import dev.quorate.internal.listener.client.ConnectionContext;
import dev.quorate.internal.listener.request.AccessRules;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.listener.topology.ListenerRole;
import dev.quorate.kv.command.Database;

/// The session of a client of the store, with its transaction, subscriptions and database.
public final class StoreConnectionContext extends ConnectionContext {
    private final QueuedTransaction transaction = new QueuedTransaction();
    private final PubSub pubSub;
    private final Subscriber subscriber;
    private volatile Database database = Database.FIRST;

    /// Creates the session of a new connection.
    public StoreConnectionContext(
            StoreClients clients, ListenerRole role, String remote, String local, long nowNanos) {
        super(clients.nextId(), role, clients.users(), remote, local, nowNanos);
        this.pubSub = clients.pubSub();
        this.subscriber = new Subscriber(role == ListenerRole.PLAIN);
    }

    /// Subscriptions of the client.
    public Subscriber subscriber() {
        return subscriber;
    }

    @Override
    public int subscriptions() {
        return subscriber.subscriptions();
    }

    @Override
    protected boolean maySubscribe(AccessRules rules) {
        return pubSub.allows(rules, subscriber);
    }

    @Override
    public QueuedTransaction transaction() {
        return transaction;
    }

    /// The selected database.
    public Database database() {
        return database;
    }

    public void select(Database wanted) {
        database = wanted;
    }

    @Override
    protected int databaseNumber() {
        return database.number();
    }

    @Override
    public Reply reset() {
        pubSub.leave(subscriber);
        transaction.end();
        database = Database.FIRST;
        return super.reset();
    }
}
