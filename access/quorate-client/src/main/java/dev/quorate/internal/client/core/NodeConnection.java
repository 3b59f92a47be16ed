package dev.quorate.internal.client.core;

import dev.quorate.internal.client.resp.RespStream;
import dev.quorate.internal.client.resp.RespValue;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The client's side of one connection: its login, and its tagged commands.
final class NodeConnection {
    /// For reads, and for other calls. Both are well below the limit of a node, which would stop
    /// reading, and so ignore the probes.
    private static final int IN_FLIGHT_MAX = 256;

    /// A node runs 1,024 commands of a connection.
    private static final int WAITS_MAX = 1_000;

    final long id;
    final String address;
    final ClientCommand.Pool pool;
    private final ClientNetwork network;
    private final RespStream stream = new RespStream();
    private final Map<Long, Attempt> inFlight = new LinkedHashMap<>();
    private int reads;
    private long lastTag;
    private int untaggedReplies;

    /// When bytes last arrived, or a wait for them began.
    long heardNanos;

    /// Whether its node has the options `YIELD` and `TRACE`.
    boolean hasProtocol3;

    /// Whether a probe was sent since then.
    boolean isProbed;

    /// Whether its login has asked for the brief `Q.INFO`.
    final boolean isLoginBrief;

    /// Whether it belongs to a [ClusterSearch], and is closed unless it finds an open cluster.
    boolean isSearching;

    /// When it was opened, or last chosen for a call.
    long usedNanos;

    /// Since when all commands ask for a retry; null if the last one did not.
    @Nullable ClientTime failingSince;

    /// Receives exactly one of these for a command.
    interface Attempt {
        void replied(RespValue reply);

        void broke(String cause);

        default boolean isRead() {
            return false;
        }
    }

    /// Opens the connection, logs in, and asks for `Q.INFO`.
    NodeConnection(
            long id,
            String address,
            ClientCommand.Pool pool,
            List<String> login,
            ClientNetwork network) {
        this.id = id;
        this.address = address;
        this.pool = pool;
        this.network = network;
        List<String> hello = new ArrayList<>(List.of("HELLO", "3"));
        if (!login.isEmpty()) {
            hello.add("AUTH");
            hello.addAll(login);
        }
        network.connect(id, address);
        network.send(id, RespStream.encode(hello));
        isLoginBrief = pool != ClientCommand.Pool.CALLS;
        network.send(id, RespStream.encode(info(isLoginBrief)));
    }

    /// The brief form omits most of the thousand ranges of slots, which only calls need.
    static List<String> info(boolean isBrief) {
        return isBrief ? List.of("Q.INFO", "BRIEF") : List.of("Q.INFO");
    }

    boolean isReady() {
        return untaggedReplies >= 2;
    }

    /// A read may wait for a change, so reads have a room of their own.
    boolean hasRoomFor(ClientCommand command) {
        int count = command.kind() == ClientCommand.Kind.READ ? reads : inFlight.size() - reads;
        return count < (pool == ClientCommand.Pool.WAITS ? WAITS_MAX : IN_FLIGHT_MAX);
    }

    boolean isWaiting() {
        return !isReady() || !inFlight.isEmpty();
    }

    void send(List<String> command, long nowNanos, Attempt attempt) {
        if (!isWaiting()) {
            heardNanos = nowNanos;
        }
        inFlight.put(++lastTag, attempt);
        reads += attempt.isRead() ? 1 : 0;
        List<String> words = new ArrayList<>(List.of("Q.TAG", Long.toString(lastTag)));
        words.addAll(command);
        network.send(id, RespStream.encode(words));
    }

    void add(byte[] bytes, int length, long nowNanos) {
        heardNanos = nowNanos;
        isProbed = false;
        stream.add(bytes, length);
    }

    /// The next complete value; null for none.
    @Nullable RespValue next() {
        return stream.next();
    }

    /// Counts a reply of the login; the second one is that to `Q.INFO`.
    void countUntagged() {
        untaggedReplies++;
    }

    /// Removes the command with a tag; null if there is none.
    @Nullable Attempt take(long tag) {
        Attempt attempt = inFlight.remove(tag);
        reads -= attempt != null && attempt.isRead() ? 1 : 0;
        return attempt;
    }

    /// Closes it, and returns the commands without a reply.
    List<Attempt> close() {
        network.close(id);
        List<Attempt> open = List.copyOf(inFlight.values());
        inFlight.clear();
        reads = 0;
        return open;
    }
}
