package dev.quorate.internal.metadata;

import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.RegistryChange;
import dev.quorate.metadata.RegistryKey;
import dev.quorate.metadata.RegistryValue;
import dev.quorate.types.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The entries that advance and drop sequences (docs/adr/0020). Each is rejected unless the view
/// that it was made from is still right about its sequence, so late copies are harmless.
///
/// A dropped sequence leaves its last number in a *tombstone*, above which a new one begins. Names
/// share a fixed number of tombstones. These are stored like sequences, so that backups and
/// recoveries keep them.
public final class SequenceEntries {
    private static final String TOMBSTONE = "\0dropped ";
    private static final int TOMBSTONES = 1_024;

    private SequenceEntries() {}

    /// The key of a sequence in the registry.
    public static RegistryKey keyOf(String sequence) {
        return new RegistryKey(IssuedNumbers.SEQUENCE, sequence, "");
    }

    private static RegistryKey tombstoneOf(String sequence) {
        return keyOf(TOMBSTONE + Math.floorMod(sequence.hashCode(), TOMBSTONES));
    }

    public static boolean isTombstone(RegistryKey key) {
        return key.kind().equals(IssuedNumbers.SEQUENCE) && key.name().startsWith(TOMBSTONE);
    }

    /// The value that has the last number of a sequence: its own, or else its tombstone; null if it
    /// begins at 1.
    public static @Nullable RegistryValue lastValue(MetadataView view, String sequence) {
        RegistryValue own = view.registry().value(keyOf(sequence));
        return own != null || isTombstone(keyOf(sequence))
                ? own
                : view.registry().value(tombstoneOf(sequence));
    }

    /// Takes the numbers up to `last`.
    public static MetadataEntry advancing(MetadataView view, String sequence, long last) {
        RegistryChange.Put put = put(view, keyOf(sequence), last);
        if (put.expected() != RegistryChange.ABSENT) {
            return put;
        }
        // "absent" alone would also match after the sequence was created and dropped meanwhile
        RegistryKey key = tombstoneOf(sequence);
        RegistryValue seen = view.registry().value(key);
        MetadataEntry unchanged =
                seen == null
                        ? new RegistryChange.Remove(key, RegistryChange.ABSENT)
                        : new RegistryChange.Put(
                                key, seen.content(), /* owner= */ null, seen.changedIndex());
        return new MetadataEntry.Batch(List.of(unchanged, put));
    }

    /// Drops a sequence; null if it does not exist.
    public static @Nullable MetadataEntry dropping(MetadataView view, String sequence) {
        RegistryValue own = view.registry().value(keyOf(sequence));
        if (own == null) {
            return null;
        }
        RegistryKey tombstone = tombstoneOf(sequence);
        long earlier = IssuedNumbers.last(view, tombstone.name());
        long last = Math.max(earlier, IssuedNumbers.last(view, sequence));
        return new MetadataEntry.Batch(
                List.of(
                        new RegistryChange.Remove(own.key(), own.changedIndex()),
                        put(view, tombstone, last)));
    }

    /// Whether the quota has no room for the numbers up to `last`.
    public static boolean isFull(MetadataView view, String sequence, long last) {
        RegistryChange.Put put = put(view, keyOf(sequence), last);
        return view.registry()
                .isFull(
                        new RegistryValue(put.key(), put.content(), /* owner= */ null, 1, 1),
                        view.version());
    }

    private static RegistryChange.Put put(MetadataView view, RegistryKey key, long number) {
        RegistryValue seen = view.registry().value(key);
        return new RegistryChange.Put(
                key,
                Bytes.utf8(Long.toString(number)),
                /* owner= */ null,
                seen == null ? RegistryChange.ABSENT : seen.changedIndex());
    }
}
