package dev.quorate.internal.service;

import dev.quorate.api.StateMachine;
import dev.quorate.api.StateMachine.SnapshotReader;
import dev.quorate.api.StateMachine.SnapshotWriter;
import dev.quorate.api.UnloadableState;
import dev.quorate.service.Service;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.MalformedBytes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/// The saved state of a group of services: the checkpoint of a [ServiceMachine], and what it
/// restores.
final class SavedServices implements StateMachine.Checkpoint {
    private static final int FORMAT = 1;

    private final Collection<Service<?, ?, ?>> hosted;
    private final Supplier<Spool> spools;
    private final SortedMap<String, SavedService> states = new TreeMap<>();

    // names and kept results, alternating; encoded off the lane, as there may be millions
    private final List<Bytes> results = new ArrayList<>();
    private boolean isVerified;

    SavedServices(Collection<Service<?, ?, ?>> hosted, Supplier<Spool> spools) {
        this.hosted = hosted;
        this.spools = spools;
    }

    /// By name; the caller adds them.
    SortedMap<String, SavedService> states() {
        return states;
    }

    void addResult(Bytes name, Bytes result) {
        results.add(name);
        results.add(result);
    }

    void forEachResult(BiConsumer<Bytes, Bytes> action) {
        for (int i = 0; i < results.size(); i += 2) {
            action.accept(results.get(i), results.get(i + 1));
        }
    }

    /// Loads each state into a new instance, which is then dropped.
    @Override
    public void verify() {
        for (Service<?, ?, ?> service : hosted) {
            SavedService saved = states.get(service.name());
            try {
                if (saved != null) {
                    service.create().loadVerified(saved, spools);
                }
            } catch (Throwable failure) {
                throw new UnloadableState(service + " cannot load what it has saved", failure);
            }
        }
        isVerified = true;
    }

    @Override
    public void writeTo(SnapshotWriter out) {
        if (!isVerified) {
            verify(); // a snapshot must not give another replica a different state
        }
        StateStreams.write(new BytesWriter().u8(FORMAT).i32(states.size()).finish(), out);
        states.forEach((name, state) -> {
            StateStreams.write(new BytesWriter().text(name).finish(), out);
            state.writeTo(out);
        });
        BytesWriter piece = new BytesWriter().i32(results.size() / 2);
        for (Bytes next : results) {
            if (piece.length() >= StateStreams.PIECE_BYTES) {
                StateStreams.write(piece.finish(), out);
                piece = new BytesWriter();
            }
            piece.bytes(next);
        }
        StateStreams.write(piece.finish(), out);
    }

    /// Reads up to the end, where the reader checks its hash.
    void readFrom(SnapshotReader in) {
        int format = new BytesReader(StateStreams.read(in, 1)).u8();
        if (format != FORMAT) {
            throw new MalformedBytes("a saved state of services in format " + format);
        }
        for (long left = SavedService.readLength(in); left > 0; left--) {
            String name = StateStreams.read(in, SavedService.readLength(in)).toUtf8();
            // the machine keeps the states of other services after this object is closed
            boolean isHosted = hosted.stream().anyMatch(service -> service.name().equals(name));
            states.put(name, SavedService.read(in, isHosted ? spools.get() : Spool.inMemory()));
        }
        BytesReader rest = new BytesReader(StateStreams.readAll(in));
        for (int left = rest.count(8); left > 0; left--) {
            addResult(rest.bytes(), rest.bytes());
        }
        rest.end();
    }

    @Override
    public void close() {
        states.values().forEach(state -> state.content().close());
    }
}
