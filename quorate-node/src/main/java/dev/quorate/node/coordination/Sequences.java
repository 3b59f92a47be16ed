package dev.quorate.node.coordination;

import dev.quorate.metadata.IssuedNumbers;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeBoot;
import dev.quorate.metadata.RegistryChange;
import dev.quorate.metadata.RegistryKey;
import dev.quorate.metadata.RegistryValue;
import dev.quorate.node.RejectedException;
import dev.quorate.node.UnknownException;
import dev.quorate.node.identity.GroupZero;
import dev.quorate.types.Bytes;
import java.util.HashMap;
import java.util.Map;

/// Numbers that are given out once in the whole cluster, from 1 on: surrogate keys, transaction
/// ids. Numbers of a node that stops are skipped.
///
/// Methods block; they throw a [RejectedException] or an [UnknownException] if group 0 refuses or
/// does not answer. Thread-safe.
public final class Sequences {
    /// How many numbers [#next] takes at a time.
    static final int BLOCK = 1_000;

    private final MetadataClient metadata;
    private final Map<String, Block> blocks = new HashMap<>();

    /// The numbers of a sequence that this node has taken and not given out.
    private static final class Block {
        private long next = 1;
        private long last;
    }

    /// Used by [dev.quorate.node.Quorate].
    public Sequences(GroupZero zero, NodeBoot self) {
        metadata = new MetadataClient(zero, self);
    }

    /// The next number of a sequence. Numbers that one node gives out rise; those of different
    /// nodes interleave, because each node takes 1,000 at a time.
    public long next(String sequence) {
        Block block;
        synchronized (blocks) {
            block = blocks.computeIfAbsent(sequence, _ -> new Block());
        }
        synchronized (block) {
            if (block.next > block.last) {
                NumberRange taken = take(sequence, BLOCK);
                block.next = taken.first();
                block.last = taken.last();
            }
            return block.next++;
        }
    }

    /// Takes consecutive numbers of a sequence.
    public NumberRange take(String sequence, long count) {
        RegistryKey key = new RegistryKey(IssuedNumbers.SEQUENCE, sequence, "");
        return take(
                count,
                view -> IssuedNumbers.last(view, sequence),
                (view, last) -> {
                    RegistryValue value = view.registry().value(key);
                    return new RegistryChange.Put(
                            key,
                            Bytes.utf8(Long.toString(last)),
                            /* owner= */ null,
                            value == null ? RegistryChange.ABSENT : value.changedIndex());
                });
    }

    /// Takes consecutive numbers of the cluster's one sequence of surrogate keys.
    public NumberRange takeSurrogates(long count) {
        return take(
                count,
                MetadataView::surrogateHighWater,
                (view, last) -> new MetadataEntry.SurrogateAlloc(view.surrogateHighWater(), last));
    }

    private interface HighWater {
        long of(MetadataView view);
    }

    private interface Taking {
        /// The entry that takes the numbers up to `last`, unless others were taken since the view.
        MetadataEntry entry(MetadataView view, long last);
    }

    private NumberRange take(long count, HighWater highWater, Taking taking) {
        if (count < 1) {
            throw new IllegalArgumentException("at least one number can be taken, not " + count);
        }
        long untilNanos = System.nanoTime() + MetadataClient.LIMIT.toNanos();
        while (true) {
            MetadataView view = metadata.view();
            long taken = highWater.of(view);
            long last = Math.addExact(taken, count);
            try {
                metadata.commitOnce(taking.entry(view, last));
                return new NumberRange(taken + 1, last);
            } catch (RejectedException | UnknownException failure) {
                // another node was faster, or an answer was lost: the numbers are skipped then
                if (System.nanoTime() - untilNanos >= 0) {
                    throw failure;
                }
                awaitNewer(view, failure);
            }
        }
    }

    private void awaitNewer(MetadataView view, RuntimeException failure) {
        try {
            metadata.awaitNewer(view.index());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw failure;
        }
    }
}
