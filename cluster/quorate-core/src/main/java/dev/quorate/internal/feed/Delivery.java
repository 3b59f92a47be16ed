package dev.quorate.internal.feed;

import dev.quorate.metadata.CommittedEntry;
import dev.quorate.metadata.MetadataApplier;
import dev.quorate.metadata.MetadataState;
import java.util.ArrayList;
import java.util.List;

/// What an applier gets in one call.
public sealed interface Delivery {
    /// Calls the applier.
    ///
    /// @return the highest index that it has applied
    long to(MetadataApplier applier);

    /// Entries in log order, at least one.
    record Entries(List<CommittedEntry> entries) implements Delivery {
        public Entries {
            entries = List.copyOf(entries);
        }

        @Override
        public long to(MetadataApplier applier) {
            return applier.apply(new ArrayList<>(entries));
        }
    }

    /// A state in place of the entries up to its index.
    record State(MetadataState state) implements Delivery {
        @Override
        public long to(MetadataApplier applier) {
            applier.install(state);
            return state.index();
        }
    }
}
