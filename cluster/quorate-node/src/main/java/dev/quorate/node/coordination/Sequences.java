package dev.quorate.node.coordination;

import dev.quorate.internal.coordination.CoordinationCall;
import dev.quorate.internal.metadata.NodeBoot;
import dev.quorate.internal.node.identity.GroupZero;
import java.time.Duration;
import java.util.Objects;

/// Numbers that are given out once in the whole cluster, from 1 on: surrogate keys, transaction
/// ids. Numbers of a node that stops are skipped.
///
/// Methods block; they throw a [dev.quorate.node.RejectedException] or an
/// [dev.quorate.node.UnknownException] if group 0 refuses or does not answer. Thread-safe.
public final class Sequences {
    private final MetadataClient metadata;

    /// Used by [dev.quorate.node.Quorate].
    public Sequences(GroupZero zero, NodeBoot self) {
        this(new MetadataClient(zero, self));
    }

    private Sequences(MetadataClient metadata) {
        this.metadata = metadata;
    }

    /// The same sequences, with another limit than 25 seconds for calls that have no parameter for
    /// it.
    public Sequences within(Duration limit) {
        return new Sequences(metadata.within(limit));
    }

    /// The next number of a sequence. Numbers that one node gives out rise; those of different
    /// nodes interleave, because each node takes 1,000 at a time.
    public long next(String sequence) {
        return metadata.call(new CoordinationCall.Next(sequence)).value();
    }

    /// Takes consecutive numbers of a sequence. Concurrent calls of a node share one log entry.
    public NumberRange take(String sequence, long count) {
        return take(new CoordinationCall.Take(Objects.requireNonNull(sequence), count));
    }

    /// Takes consecutive numbers of the cluster's one sequence of surrogate keys.
    public NumberRange takeSurrogates(long count) {
        return take(new CoordinationCall.Take(/* sequence= */ null, count));
    }

    /// Removes a sequence, if it exists, and frees its part of the quota. Its numbers are not given
    /// out again: a later sequence of that name begins above them, and one of another name may.
    public void drop(String sequence) {
        var _ = metadata.call(new CoordinationCall.Drop(sequence));
    }

    private NumberRange take(CoordinationCall.Take take) {
        long first = metadata.call(take).value();
        return new NumberRange(first, first + take.count() - 1);
    }
}
