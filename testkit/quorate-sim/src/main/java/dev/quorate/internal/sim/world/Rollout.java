package dev.quorate.internal.sim.world;

import dev.quorate.service.Codec;
import dev.quorate.service.Service;
import dev.quorate.service.Services;
import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/// Two versions of a program, the nodes that run the newer one, and the checks that each version
/// reads what the other one writes.
public final class Rollout {
    private static final int QUOTE_LENGTH_MAX = 300;

    private final Services before;
    private final Services after;
    private final Set<NodeId> upgraded = new TreeSet<>();
    private final Set<Integer> oldClients = new TreeSet<>();
    private boolean isComplete;

    public Rollout(Services before, Services after) {
        this.before = before;
        this.after = after;
    }

    /// Chooses the program for the next start of a node.
    public void install(NodeId node, boolean isNewer) {
        if (isNewer) {
            upgraded.add(node);
        } else {
            upgraded.remove(node);
        }
    }

    /// The clients with an unanswered operation of the old program; the workload updates them.
    public Set<Integer> oldClients() {
        return oldClients;
    }

    /// No node returns to the old program, and it gets no further operations.
    public void complete() {
        isComplete = true;
    }

    public boolean isComplete() {
        return isComplete;
    }

    public boolean isUpgraded(NodeId node) {
        return upgraded.contains(node);
    }

    public Services programOf(NodeId node) {
        return isUpgraded(node) ? after : before;
    }

    /// Whether both programs host a service.
    public boolean isShared(String service) {
        return before.named(service) != null && after.named(service) != null;
    }

    /// Whether vShards can move with both programs.
    public boolean isMovable() {
        return before.whyNotMovable().isEmpty() && after.whyNotMovable().isEmpty();
    }

    /// The programs that some node runs, or may return to.
    List<Services> programs() {
        return isComplete ? List.of(after) : List.of(before, after);
    }

    String nameOf(Services program) {
        return program.equals(after) ? "the new program" : "the old program";
    }

    /// Checks that each program can decode a message.
    ///
    /// @param kind such as `command`
    public void requireReadable(
            String kind,
            String service,
            Bytes message,
            Function<Service<?, ?, ?>, Codec<?>> codec) {
        for (Services program : programs()) {
            Service<?, ?, ?> reader = program.named(service);
            try {
                if (reader != null) {
                    var _ = codec.apply(reader).decode(message);
                }
            } catch (RuntimeException failure) {
                throw new AssertionError(
                        "%s cannot read the %s %s of service %s; only requests with @Since may bring additions into use. Cause: %s"
                                .formatted(
                                        nameOf(program),
                                        kind,
                                        quote(message),
                                        service,
                                        failure.getMessage()),
                        failure);
            }
        }
    }

    /// The beginning of a message, as one line of text.
    static String quote(Bytes message) {
        String text = message.toUtf8().replaceAll("\\p{Cntrl}", "");
        return text.length() > QUOTE_LENGTH_MAX ? text.substring(0, QUOTE_LENGTH_MAX) + "…" : text;
    }
}
