package dev.quorate.query;

import dev.quorate.types.VShardSet;
import java.util.Comparator;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/// Lists rows for a stream. Rows are computed only as fast as the caller takes them. Needs a
/// [dev.quorate.api.Viewable] machine.
///
/// @param <V> the views
/// @param <Q> requests
/// @param <R> rows
public non-sealed interface ScanOperation<V, Q, R> extends QueryFunction<Q, R> {
    /// The class or interface of the views.
    Class<V> viewType();

    /// The rows of one group within the mask, in the [#order]. Different threads use the iterator,
    /// one at a time.
    Iterator<R> run(V view, VShardSet vshards, Q request, Budget budget);

    /// The order of the rows, which the stream keeps; it should be total. Null for none.
    default @Nullable Comparator<R> order(Q request) {
        return null;
    }
}
