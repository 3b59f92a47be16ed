package dev.quorate.node.coordination;

import dev.quorate.api.Outcome;
import dev.quorate.internal.metadata.NodeBoot;
import dev.quorate.internal.node.coordination.Appliers;
import dev.quorate.internal.node.coordination.CatalogFeed;
import dev.quorate.internal.node.identity.GroupZero;
import dev.quorate.metadata.CatalogChange;
import dev.quorate.metadata.CatalogChange.Author;
import dev.quorate.metadata.CatalogEntry;
import dev.quorate.metadata.CommittedEntry;
import dev.quorate.metadata.MetadataApplier;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.node.CompactedException;
import dev.quorate.node.RejectedException;
import dev.quorate.types.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/// The application's catalog, such as the schema of a database: a log of changes that every node
/// gets completely and in the same order. Their content is opaque to Quorate. Thread-safe.
///
/// Methods that change something block until this node has the change; they throw a
/// [RejectedException] or an [dev.quorate.node.UnknownException] if group 0 refuses or does not
/// answer.
public final class Catalog {

    private final MetadataClient metadata;

    private final Appliers appliers;

    /// Used by [dev.quorate.node.Quorate].
    public Catalog(GroupZero zero, NodeBoot self, Appliers appliers) {
        this(new MetadataClient(zero, self), appliers);
    }

    private Catalog(MetadataClient metadata, Appliers appliers) {
        this.metadata = metadata;
        this.appliers = appliers;
    }

    /// The same catalog, with another limit than 25 seconds for each call.
    public Catalog within(Duration limit) {
        return new Catalog(metadata.within(limit), appliers);
    }

    /// Applies a change, exactly once.
    ///
    /// @return an index up to which the change is included
    public long propose(byte[] change) {
        return metadata.commit(new MetadataEntry.CatalogDdl(Bytes.copyOf(change)));
    }

    /// Applies a change whose author is recorded with it.
    public long propose(byte[] change, Author author) {
        return metadata.commit(new MetadataEntry.CatalogDdlAudited(Bytes.copyOf(change), author));
    }

    /// Applies several changes at one index, all or none.
    public long propose(List<byte[]> batch) {
        return metadata.commit(new MetadataEntry.Batch(entries(batch)));
    }

    /// Applies a change only if the catalog has none after an index: of several clients that have
    /// read the same catalog, one succeeds.
    ///
    /// @param seen index up to which the caller has applied the catalog, such as that of its last
    ///   change
    /// @return an index up to which the change is included; empty if there are other changes, which
    ///   this node has then
    public OptionalLong proposeIf(long seen, byte[] change) {
        return proposeIf(seen, List.of(change));
    }

    /// Like [#proposeIf(long, byte\[\])], and records the author.
    public OptionalLong proposeIf(long seen, byte[] change, Author author) {
        return commitIf(
                seen, List.of(new MetadataEntry.CatalogDdlAudited(Bytes.copyOf(change), author)));
    }

    /// Like [#proposeIf(long, byte\[\])], for several changes at one index.
    public OptionalLong proposeIf(long seen, List<byte[]> batch) {
        return commitIf(seen, entries(batch));
    }

    private static List<MetadataEntry> entries(List<byte[]> batch) {
        return batch.stream()
                .<MetadataEntry>map(change -> new MetadataEntry.CatalogDdl(Bytes.copyOf(change)))
                .toList();
    }

    private OptionalLong commitIf(long seen, List<MetadataEntry> ddl) {
        List<MetadataEntry> batch = new ArrayList<>(ddl);
        batch.addFirst(new CatalogEntry.Unchanged(seen));
        try {
            return OptionalLong.of(metadata.commit(new MetadataEntry.Batch(batch)));
        } catch (RejectedException refused) {
            if (refused.outcome().code() == Outcome.Code.REFUSED
                    && metadata.view().catalog().hasChangedAfter(seen)) {
                return OptionalLong.empty();
            }
            throw refused;
        }
    }

    /// Index of the last entry of group 0 that this node has applied.
    public long index() {
        return metadata.view().index();
    }

    /// Replaces the changes up to an index by the whole catalog, so that they need not be kept: new
    /// nodes get the catalog and the changes after it. Needed when all changes together approach 16
    /// MiB.
    ///
    /// @param upTo index of the last change that `catalog` includes
    /// @param catalog the whole catalog, in the application's format; 1 byte to 4 MiB
    public void checkpoint(long upTo, byte[] catalog) {
        if (catalog.length == 0) {
            throw new IllegalArgumentException(
                    "a checkpoint cannot be empty: encode a catalog without objects in at least one"
                            + " byte");
        }
        long _ = metadata.commit(new CatalogEntry.Checkpoint(upTo, Bytes.copyOf(catalog)));
    }

    /// Passes every entry with changes to an applier: each once, in order, from a position on that
    /// the applier has stored together with what it has applied.
    ///
    /// The data of an entry is read with [CommittedEntry#changes]. A [CatalogEntry.Checkpoint]
    /// replaces everything before it. An entry without data only advances the position. Delivery
    /// continues after the index that the applier returns. Failures and stalls are reported as for
    /// [ClusterMetadata#register(MetadataApplier, long)], which delivers all of group 0.
    ///
    /// @param after index of the last entry that the applier has applied; 0 for none
    /// @return ends with a [CompactedException] if entries after `after` are not kept, which
    ///   happens only if they were committed before the cluster was upgraded to version 2
    public Subscription register(MetadataApplier applier, long after) {
        return appliers.start(new Appliers.Registration(Appliers.Source.CATALOG, applier, after));
    }

    /// Receives the changes one by one.
    public interface Listener {
        /// The next change. Store its [index][CatalogChange#index] atomically with its effect.
        void changed(CatalogChange change);

        /// The whole catalog as of an index: it replaces everything before.
        void replaced(long index, byte[] catalog);
    }

    /// Like [#register], with decoded changes.
    public Subscription listen(long after, Listener listener) {
        return register(CatalogFeed.applierOf(listener), after);
    }
}
