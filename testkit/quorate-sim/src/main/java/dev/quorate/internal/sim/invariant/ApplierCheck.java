package dev.quorate.internal.sim.invariant;

import dev.quorate.internal.core.NodeEffect;
import dev.quorate.internal.feed.ApplierCursor;
import dev.quorate.internal.feed.Delivery;
import dev.quorate.internal.feed.MetadataBacklog;
import dev.quorate.internal.metadata.CacheApplier;
import dev.quorate.internal.metadata.MetadataCache;
import dev.quorate.internal.metadata.MetadataListener;
import dev.quorate.internal.sim.Prng;
import dev.quorate.internal.sim.world.World;
import dev.quorate.metadata.CommittedEntry;
import dev.quorate.metadata.MetadataApplier;
import dev.quorate.metadata.MetadataState;
import dev.quorate.types.NodeId;
import java.util.List;

/// An application's applier on a simulated node. It keeps its state across crashes, falls behind,
/// and takes any number of the offered entries. It must get each index once, nothing that was
/// rejected, and end with the node's own state.
public final class ApplierCheck implements MetadataApplier, MetadataListener {
    private final World world;
    private final NodeId node;
    private final Prng random;
    private MetadataCache cache = new MetadataCache();
    private MetadataBacklog backlog = new MetadataBacklog();
    private ApplierCursor cursor = new ApplierCursor(0);

    public ApplierCheck(World world, NodeId node) {
        this.world = world;
        this.node = node;
        random = new Prng(world.seed ^ node.value());
    }

    /// The process starts, and registers the applier at its stored position.
    public void started() {
        if (world.isRecovered || random.chance(0.2)) {
            cache = new MetadataCache();
        }
        backlog = new MetadataBacklog(random.pick(List.of(2, 8, 1_000)));
        cursor = new ApplierCursor(cache.appliedIndex());
    }

    public void advance(NodeEffect.MetadataApplied applied) {
        backlog.advance(applied.entries(), applied.state());
        while (random.chance(0.7)) {
            Delivery next = backlog.after(cursor.position());
            if (next == null) {
                if (cursor.position() == applied.state().index()
                        && !cache.state().equals(applied.state())) {
                    throw world.unsafe(
                            node
                                    + ": an applier differs from the node at entry "
                                    + cursor.position());
                }
                return;
            }
            cursor.returned(next, next.to(this));
        }
    }

    @Override
    public long apply(List<CommittedEntry> entries) {
        int least = entries.getFirst().data().isEmpty() ? 1 : 0;
        for (CommittedEntry entry :
                entries.subList(0, Math.max(least, random.nextInt(entries.size() + 1)))) {
            if (entry.index() != cache.appliedIndex() + 1) {
                throw world.unsafe(
                        "%s: an applier gets entry %d after %d"
                                .formatted(node, entry.index(), cache.appliedIndex()));
            }
            if (MetadataBacklog.replacesCatalog(entry)) {
                throw world.unsafe(
                        node + ": an applier gets a restored catalog as entry " + entry.index());
            }
            new CacheApplier(cache, this).apply(List.of(entry));
        }
        return cache.appliedIndex();
    }

    @Override
    public void install(MetadataState state) {
        new CacheApplier(cache).install(state);
    }

    @Override
    public void ignored(long index) {
        throw world.unsafe(
                node + ": an applier gets the data of entry " + index + ", which had no effect");
    }
}
