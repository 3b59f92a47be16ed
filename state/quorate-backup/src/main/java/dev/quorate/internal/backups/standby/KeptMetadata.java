package dev.quorate.internal.backups.standby;

import dev.quorate.internal.backup.BackupManifest;
import dev.quorate.internal.backups.archive.ArchiveSegment;
import dev.quorate.internal.backups.archive.SavedUsers;
import dev.quorate.internal.backups.export.BackupFailed;
import dev.quorate.internal.backups.objects.Compression;
import dev.quorate.internal.metadata.ClosedState;
import dev.quorate.internal.metadata.ClusterSettings;
import dev.quorate.internal.metadata.Credentials;
import dev.quorate.internal.metadata.SettingVersions;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.RegistryChange;
import dev.quorate.metadata.RegistryKey;
import dev.quorate.metadata.RegistryValue;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/// What a standby keeps of its source's group 0 until it is promoted, as of its target (rule S5).
/// So a promotion needs no archive. It is in values of the registry, compressed.
record KeptMetadata(BackupManifest manifest, SavedUsers users) {
    private static final String NAME = "source";

    /// With the state, it must fit one log entry.
    private static final int BYTES_MAX = 3 << 20;

    /// Reads what the [#entries] have stored.
    static KeptMetadata in(MetadataView view) {
        BytesWriter all = new BytesWriter();
        for (RegistryValue part : view.registry().valuesOf(ClosedState.KIND, NAME)) {
            all.raw(part.content().toByteArray(), part.content().length());
        }
        BytesReader in = new BytesReader(Compression.expand(all.finish()));
        return new KeptMetadata(BackupManifest.decode(in.bytes()), SavedUsers.decode(in.bytes()));
    }

    /// This metadata after a segment.
    KeptMetadata after(ArchiveSegment segment) {
        return new KeptMetadata(
                Objects.requireNonNullElse(segment.manifest(), manifest),
                segment.users().isEmpty() ? users : segment.users().getLast().users());
    }

    /// The entries that give a standby these users and no others; none if it has them (rule S13).
    List<MetadataEntry> userEntries(MetadataView view) {
        List<MetadataEntry> entries = new ArrayList<>();
        new Credentials(view.settings())
                .mirroring(users.settings())
                .forEach((name, value) ->
                        entries.add(
                                SettingVersions.versioned(
                                        new MetadataEntry.SetClusterSetting(name, value),
                                        RegistryChange.ANY)));
        if (!entries.isEmpty()) {
            // closes the connections that the earlier users have opened
            entries.add(
                    new MetadataEntry.SetClusterSetting(
                            ClusterSettings.USERS_RESTORED, "standby " + view.index()));
        }
        return entries;
    }

    /// The entries that store it in place of what a view has, and put its users in force.
    ///
    /// @throws BackupFailed if it is too large
    List<MetadataEntry> entries(MetadataView view) {
        Bytes all =
                Compression.compress(
                        new BytesWriter().bytes(manifest.encode()).bytes(users.encode()).finish());
        if (all.length() > BYTES_MAX) {
            throw new BackupFailed(
                    "the catalog, settings, sequences and timed locks of the source exceed %d MiB when compressed: write a smaller checkpoint of its catalog, take a backup, and follow again"
                            .formatted(BYTES_MAX >> 20));
        }
        List<MetadataEntry> entries = new ArrayList<>();
        for (int from = 0; from < all.length(); from += RegistryValue.BYTES_MAX) {
            entries.add(
                    new RegistryChange.Put(
                            keyOf(entries.size()),
                            all.slice(from, Math.min(all.length(), from + RegistryValue.BYTES_MAX)),
                            /* owner= */ null,
                            RegistryChange.ANY));
        }
        while (view.registry().value(keyOf(entries.size())) != null) {
            entries.add(new RegistryChange.Remove(keyOf(entries.size()), RegistryChange.ANY));
        }
        entries.addAll(userEntries(view));
        return entries;
    }

    private static RegistryKey keyOf(int part) {
        return new RegistryKey(ClosedState.KIND, NAME, String.format(Locale.ROOT, "%03d", part));
    }
}
