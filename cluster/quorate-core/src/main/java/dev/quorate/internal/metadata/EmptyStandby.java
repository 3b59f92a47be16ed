package dev.quorate.internal.metadata;

import dev.quorate.api.ClusterRole;
import dev.quorate.internal.machine.CauseWords;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.RegistryChange;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesWriter;
import java.util.ArrayList;
import java.util.List;

/// The state of a cluster that was founded as a standby, and follows no archive yet (rule S15). Its
/// vShards are open and empty, so each node refuses the requests for data itself.
public record EmptyStandby() implements ClosedState {
    static final int TAG = 3;

    /// A founding entry after which the cluster is in this state.
    public static MetadataEntry founding(MetadataEntry.Batch batch) {
        List<MetadataEntry> entries = new ArrayList<>(batch.entries());
        entries.add(
                new RegistryChange.Put(
                        KEY,
                        new EmptyStandby().encode(),
                        /* owner= */ null,
                        RegistryChange.ABSENT));
        return new MetadataEntry.Batch(entries);
    }

    @Override
    public ClusterRole role() {
        return ClusterRole.STANDBY;
    }

    @Override
    public String refusal() {
        return CauseWords.STANDBY
                + "and follows no archive yet: run `quorate standby follow LOCATION` here";
    }

    @Override
    public Bytes encode() {
        return new BytesWriter().u8(TAG).finish();
    }
}
