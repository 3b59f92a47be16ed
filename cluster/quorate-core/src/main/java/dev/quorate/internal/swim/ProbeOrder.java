package dev.quorate.internal.swim;

import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The order in which members are probed: each once per round, in a new random order each time,
/// with new members inserted at a random position (SWIM, "Round-Robin Probe Target Selection":
/// bounds the time until a failure is detected).
final class ProbeOrder {
    private final RandomGenerator random;
    private final List<NodeId> order = new ArrayList<>();
    private int position;

    ProbeOrder(RandomGenerator random) {
        this.random = random;
    }

    void add(NodeId member) {
        int place = random.nextInt(order.size() + 1);
        order.add(place, member);
        if (place < position) {
            position++;
        }
    }

    void remove(NodeId member) {
        int place = order.indexOf(member);
        if (place >= 0) {
            order.remove(place);
            if (place < position) {
                position--;
            }
        }
    }

    /// The next eligible member; null if there is none in a whole round.
    @Nullable NodeId next(Predicate<NodeId> eligible) {
        for (int tried = 0; tried < order.size(); tried++) {
            if (position >= order.size()) {
                shuffle();
            }
            NodeId candidate = order.get(position++);
            if (eligible.test(candidate)) {
                return candidate;
            }
        }
        return null;
    }

    private void shuffle() {
        position = 0;
        for (int i = order.size() - 1; i > 0; i--) {
            int j = random.nextInt(i + 1);
            NodeId swapped = order.get(i);
            order.set(i, order.get(j));
            order.set(j, swapped);
        }
    }
}
