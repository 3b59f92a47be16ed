package dev.quorate.internal.read;

import dev.quorate.api.Viewable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The old states that one machine keeps for readers on any node: those of snapshots, backups and
/// checks. A reader may crash, so each view has a lease, which every use renews. Views are not
/// replicated. One lane owns the registry.
public final class HeldViews {
    /// A state that takes memory or disk space until it is closed.
    public interface View {
        /// Frees the state. The registry calls it once.
        void close();
    }

    /// A state machine that opens views itself.
    public interface Holder {
        /// Sets the registry of the machine's lane, before the first query.
        void holdViewsIn(HeldViews views);
    }

    /// The limits of the views of one class.
    ///
    /// @param countMax beyond it, the view that was unused longest is closed
    /// @param leaseNanos a view that is unused for so long is closed
    public record Kind<V extends View>(Class<V> type, int countMax, long leaseNanos) {}

    private record Key(Kind<?> kind, long id) {}

    private record Lease(View view, long untilNanos) {}

    private final LongSupplier nanos;

    /// In the order of their last use.
    private final LinkedHashMap<Key, Lease> leases = new LinkedHashMap<>();

    private @Nullable Viewable<?> rows;

    /// Creates a registry with a monotonic clock.
    public HeldViews(LongSupplier nanos) {
        this.nanos = nanos;
    }

    /// Lets [ViewRequest.OpenRows] open views of the machine's rows. These are not the views that
    /// the machine offers to snapshots and to an application's queries.
    public void offerRows(Viewable<?> source) {
        rows = source;
    }

    /// The argument of [#offerRows]; null for none.
    public @Nullable Viewable<?> rows() {
        return rows;
    }

    /// Opens a view, unless a repeated request has opened it already: a retry must not replace the
    /// state by a later one.
    public <V extends View> V open(Kind<V> kind, long id, Supplier<V> opener) {
        V view = use(kind, id);
        if (view == null) {
            List<Key> others = keys(key -> key.kind().equals(kind));
            if (others.size() == kind.countMax()) {
                close(others.getFirst());
            }
            view = opener.get();
            renew(new Key(kind, id), view);
        }
        return view;
    }

    /// Returns a view, and renews its lease; null if it is not held.
    public <V extends View> @Nullable V use(Kind<V> kind, long id) {
        Key key = new Key(kind, id);
        Lease lease = leases.get(key);
        if (lease == null) {
            return null;
        }
        renew(key, lease.view());
        return kind.type().cast(lease.view());
    }

    /// Closes a view, if it is held.
    public void release(Kind<?> kind, long id) {
        close(new Key(kind, id));
    }

    /// Closes all views of a kind.
    public void release(Kind<?> kind) {
        keys(key -> key.kind().equals(kind)).forEach(this::close);
    }

    /// Closes all views, before their machine.
    public void releaseAll() {
        keys(_ -> true).forEach(this::close);
    }

    /// Closes the views whose leases have ended.
    public void expire() {
        if (leases.isEmpty()) {
            return;
        }
        keys(key -> nanos.getAsLong() - Objects.requireNonNull(leases.get(key)).untilNanos() >= 0)
                .forEach(this::close);
    }

    /// The views that are open.
    public List<View> all() {
        return leases.values().stream().map(Lease::view).toList();
    }

    private void renew(Key key, View view) {
        leases.putLast(key, new Lease(view, nanos.getAsLong() + key.kind().leaseNanos()));
    }

    private List<Key> keys(Predicate<Key> which) {
        return leases.keySet().stream().filter(which).toList();
    }

    private void close(Key key) {
        Lease lease = leases.remove(key);
        if (lease != null) {
            lease.view().close();
        }
    }
}
