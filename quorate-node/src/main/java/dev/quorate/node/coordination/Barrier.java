package dev.quorate.node.coordination;

import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.RegistryChange;
import dev.quorate.metadata.RegistryKey;
import dev.quorate.metadata.RegistryValue;
import dev.quorate.node.RejectedException;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// One passage through a barrier. Each client creates a member; once there are enough, one of them
/// adds their names to the value without a member, and those named there pass. A name stays there
/// until its client has passed and removed its member, because the next ones may pass before it
/// looks. The leader of group 0 removes the value when no member is left.
final class Barrier {
    private static final String SEPARATOR = " ";

    private final MetadataClient metadata;
    private final RegistryKey mine;
    private final RegistryKey opening;
    private final int parties;

    Barrier(MetadataClient metadata, RegistryKey mine, int parties) {
        if (parties < 1) {
            throw new IllegalArgumentException("a barrier for " + parties + " parties");
        }
        this.metadata = metadata;
        this.mine = mine;
        this.parties = parties;
        opening = new RegistryKey(mine.kind(), mine.name(), "");
    }

    /// Waits until this client may pass.
    ///
    /// @return false if the time has passed, or the client's member was lost
    boolean await(OwnedValue place, long untilNanos) throws InterruptedException {
        while (!place.lost().isDone()) {
            if (passing(metadata.view()).contains(mine.member())) {
                return true;
            }
            if (waiting(metadata.view()).size() >= parties) {
                if (!open() && System.nanoTime() - untilNanos >= 0) {
                    return passing(metadata.view()).contains(mine.member());
                }
            } else if (!metadata.await(
                    _ ->
                            place.lost().isDone()
                                    || passing(metadata.view()).contains(mine.member())
                                    || waiting(metadata.view()).size() >= parties,
                    untilNanos)) {
                return false;
            }
        }
        return false;
    }

    /// @return false if group 0 has rejected it
    private boolean open() throws InterruptedException {
        MetadataView view = metadata.view();
        List<String> waiting = waiting(view);
        if (waiting.size() < parties) {
            return true;
        }
        RegistryValue there = view.registry().value(opening);
        long expected = there == null ? RegistryChange.ABSENT : there.changedIndex();
        List<String> members = new ArrayList<>(passing(view));
        members.retainAll(members(view));
        members.addAll(waiting.subList(0, parties));
        Bytes names = Bytes.utf8(String.join(SEPARATOR, members));
        RegistryValue.requireSize(names);
        try {
            metadata.commit(new RegistryChange.Put(opening, names, /* owner= */ null, expected));
            return true;
        } catch (RejectedException _) {
            // another client was faster, and this node may not have seen that yet
            metadata.awaitNewer(view.index());
            return false;
        }
    }

    /// The members that pass or have passed.
    private List<String> passing(MetadataView view) {
        RegistryValue there = view.registry().value(opening);
        return there == null ? List.of() : List.of(there.content().toUtf8().split(SEPARATOR));
    }

    /// The clients at the barrier, in the order of their arrival.
    private List<String> members(MetadataView view) {
        return view.registry().valuesOf(mine.kind(), mine.name()).stream()
                .filter(value -> !value.key().equals(opening))
                .sorted(Comparator.comparingLong(RegistryValue::createdIndex))
                .map(value -> value.key().member())
                .toList();
    }

    private List<String> waiting(MetadataView view) {
        List<String> passing = passing(view);
        return members(view).stream().filter(member -> !passing.contains(member)).toList();
    }
}
