package dev.quorate.internal.service;

import dev.quorate.api.ShardedStateMachine;
import dev.quorate.api.StateExport;
import dev.quorate.service.Service;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/// The services of a group at one moment, for a backup. Opening it costs as much as a save. The
/// states are divided by key only later, in new instances, which also proves that they load.
final class ServicesExport implements StateExport {
    private record Saved(
            Service<?, ?, ?> service, int version, Spool state, SortedMap<String, Bytes> parked) {}

    private final ArrayDeque<Saved> unloaded = new ArrayDeque<>();
    private final SortedMap<String, HostedService> movable = new TreeMap<>();
    private final List<Bytes> undivided = new ArrayList<>();
    private final Supplier<Spool> spools;
    private long keys;

    /// @param states by name
    ServicesExport(
            Collection<Service<?, ?, ?>> hosted,
            Map<String, HostedService> states,
            Supplier<Spool> spools) {
        this.spools = spools;
        for (Service<?, ?, ?> service : hosted) {
            HostedService live = Objects.requireNonNull(states.get(service.name()));
            Spool state = live.state().spool(null, spools);
            boolean isNew =
                    StateStreams.areEqual(
                            state,
                            service.newState().in(live.version()).spool(null, Spool::inMemory));
            SortedMap<String, Bytes> parked = live.parked();
            keys += parked.size();
            if (!isNew) {
                keys += live.state().isMovable() ? live.state().keys().size() : 1;
            }
            if (!isNew || live.state().isMovable()) {
                unloaded.add(new Saved(service, live.version(), state, parked));
            } else {
                state.close();
            }
        }
    }

    /// A later version of a service, or one that has become movable, has the earlier formats, too.
    static List<String> formats(Collection<Service<?, ?, ?>> hosted) {
        List<String> formats = new ArrayList<>(List.of("services"));
        for (Service<?, ?, ?> service : hosted) {
            String name = "service " + service.name();
            formats.add(name);
            if (service.create().state().isMovable()) {
                formats.add(name + " with MovableState");
            }
            for (int version = 2; version <= service.version(); version++) {
                formats.add(name + " in version " + version);
            }
        }
        return formats;
    }

    /// A state without [dev.quorate.service.MovableState] counts as one key.
    @Override
    public long keys() {
        return keys;
    }

    private void load() {
        while (!unloaded.isEmpty()) {
            Saved saved = unloaded.getFirst();
            HostedService copy = saved.service().create();
            copy.raiseVersion(saved.version(), "the state");
            copy.state().load(saved.state());
            copy.state().requireSaves(saved.state(), spools);
            saved.parked().forEach(copy::replace);
            if (copy.state().isMovable()) {
                movable.put(saved.service().name(), copy);
            } else {
                undivided.add(
                        ServiceCopy.whole(copy, StateStreams.readAll(saved.state().reader())));
            }
            saved.state().close();
            unloaded.removeFirst(); // only now: after a failure, later reads must fail, too
        }
    }

    @Override
    public Iterator<Bytes> pieces(VShardId vshard, int bytesMax) {
        load();
        ShardedStateMachine.Copy copy = new ServiceShards(movable).copy(vshard);
        return new Iterator<>() {
            private boolean isLast;

            @Override
            public boolean hasNext() {
                return !isLast;
            }

            @Override
            public Bytes next() {
                ShardedStateMachine.Piece piece = copy.next(bytesMax);
                isLast = piece.isLast();
                return piece.content();
            }
        };
    }

    @Override
    public Iterator<Bytes> undivided() {
        load();
        return undivided.iterator();
    }

    @Override
    public void close() {
        unloaded.forEach(saved -> saved.state().close());
    }
}
