package dev.quorate.client;

import dev.quorate.internal.client.core.ClientObserver;
import dev.quorate.internal.client.socket.ClientDriver;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// Logs what happens to a client's connections and sessions, and passes its state to listeners, in
/// order and on one thread. Thread-safe.
final class ClientEvents implements ClientObserver {
    private static final int NAMED_MAX = 10;
    private static final System.Logger LOG = System.getLogger(QuorateClient.class.getName());

    private final Executor inOrder =
            new ThreadPoolExecutor(
                    0,
                    1,
                    10,
                    TimeUnit.SECONDS,
                    new LinkedBlockingQueue<>(),
                    task -> ClientDriver.daemon("quorate-client-events", task));

    /// Used only by that thread.
    private final List<Followed<ConnectionState>> followers = new ArrayList<>();

    /// Lets a follower get the present state, and all later ones. Called in a step of the core.
    void add(Followed<ConnectionState> follower, State state) {
        follower.begin(ConnectionState.valueOf(state.name()));
        inOrder.execute(() -> {
            followers.removeIf(Followed::hasEnded);
            followers.add(follower);
            follower.deliver(ConnectionState.valueOf(state.name()));
        });
    }

    void close() {
        inOrder.execute(() -> followers.forEach(Followed::close));
    }

    @Override
    public void stateChanged(State state) {
        inOrder.execute(
                () -> followers.forEach(one -> one.deliver(ConnectionState.valueOf(state.name()))));
    }

    @Override
    public void connectionLost(String address, String cause) {
        warn("No connection to " + address + ": " + cause + ". Calls go to other nodes, or wait.");
    }

    @Override
    public void reconnected(String address) {
        inOrder.execute(
                () -> LOG.log(System.Logger.Level.INFO, "Connected to " + address + " again."));
    }

    @Override
    public void clusterChanged(String former, String next) {
        String event =
                "Changed from cluster " + former + " to " + next + ", which serves its data.";
        inOrder.execute(() -> LOG.log(System.Logger.Level.WARNING, event));
    }

    @Override
    public void sessionLost(long session, List<String> claims) {
        String lost =
                claims.size() > NAMED_MAX
                        ? claims.size() + " claims, among them " + claims.subList(0, NAMED_MAX)
                        : claims.toString();
        warn(
                "Session "
                        + session
                        + " could not be renewed, and is lost"
                        + (claims.isEmpty() ? "." : " with " + lost + "."));
    }

    void warn(String sentence) {
        inOrder.execute(() -> LOG.log(System.Logger.Level.WARNING, sentence));
    }
}
