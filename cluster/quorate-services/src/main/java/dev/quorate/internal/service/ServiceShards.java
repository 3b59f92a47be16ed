package dev.quorate.internal.service;

import dev.quorate.api.ShardedStateMachine;
import dev.quorate.api.ShardedStateMachine.Copy;
import dev.quorate.api.ShardedStateMachine.Piece;
import dev.quorate.api.StateMachine;
import dev.quorate.api.StateMachine.Remembered;
import dev.quorate.api.UnknownCommand;
import dev.quorate.api.UnloadableState;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.KeySlot;
import dev.quorate.types.MalformedBytes;
import dev.quorate.types.SlotSet;
import dev.quorate.types.VShardId;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Copies and removes the keys of vShards that move between groups, for all services of a group.
final class ServiceShards {
    // the first byte of commands that are created when a move is applied, and are not in logs
    private static final int LOAD = 0xFE;
    private static final int REMOVE = 0xFF;

    private final SortedMap<String, HostedService> services;
    private final Set<KeyCopy> copies = new LinkedHashSet<>();

    /// @param services by name
    ServiceShards(SortedMap<String, HostedService> services) {
        this.services = services;
    }

    static VShardId of(String key) {
        return KeySlot.vshardOfSlot(slotOf(key));
    }

    static int slotOf(String key) {
        return KeySlot.of(key.getBytes(StandardCharsets.UTF_8));
    }

    /// The slot of a command or query; none if it is about no single key.
    static SlotSet slotsOf(Bytes request) {
        try {
            String key = keyOf(request);
            return key == null ? SlotSet.NONE : SlotSet.of(slotOf(key));
        } catch (MalformedBytes _) {
            return SlotSet.NONE;
        }
    }

    private static @Nullable String keyOf(Bytes request) {
        if (GrowthQuery.isOne(request)) {
            return ServiceRequest.keyOf(GrowthQuery.decode(request).command());
        }
        if (KeyFetch.isOne(request)) {
            return KeyFetch.decode(request).key();
        }
        if (WatchQuery.isOne(request)) {
            return WatchQuery.decode(request).key();
        }
        return ChangesQuery.isOne(request)
                ? ChangesQuery.decode(request).key()
                : ServiceRequest.keyOf(request);
    }

    /// Must be called after each command.
    void changed(String service, String key) {
        if (copies.isEmpty()) {
            return;
        }
        VShardId vshard = of(key);
        for (KeyCopy copy : copies) {
            if (copy.vshard.equals(vshard)) {
                copy.part(service).changed(key);
            }
        }
    }

    /// Must be called after a service may have changed any of its keys.
    void changed(String service) {
        copies.forEach(copy -> copy.part(service).changedAny());
    }

    Copy copy(VShardId vshard) {
        KeyCopy copy = new KeyCopy(vshard);
        copies.add(copy);
        return copy;
    }

    static Bytes loading(Bytes piece, List<Remembered> results) {
        BytesWriter out = new BytesWriter().u8(LOAD).i32(results.size());
        results.forEach(row -> out.bytes(row.name()).bytes(row.result()));
        return out.raw(piece.toByteArray(), piece.length()).finish();
    }

    static Bytes removing(VShardId vshard) {
        return new BytesWriter().u8(REMOVE).i32(vshard.value()).finish();
    }

    static boolean isCommand(Bytes command) {
        return !command.isEmpty() && (command.at(0) & 0xFF) >= LOAD;
    }

    /// Executes [#loading] or [#removing].
    ///
    /// @param remembered receives the results of session writes
    void execute(StateMachine.Command entry, Map<Bytes, Bytes> remembered) {
        BytesReader in = new BytesReader(entry.command());
        if (in.u8() == REMOVE) {
            VShardId vshard = new VShardId(in.i32());
            services.values().forEach(service -> service.remove(vshard, entry));
            return;
        }
        for (int left = in.count(8); left > 0; left--) {
            remembered.put(in.bytes(), in.bytes());
        }
        while (in.hasMore()) {
            String name = in.text();

            HostedService service = services.get(name);
            if (service != null) {
                ServiceCopy.load(in, service, entry);
            } else if (!ServiceCopy.skip(in)) {
                throw new UnknownCommand(
                        "keys of service %s arrive, which this node does not host".formatted(name));
            }
        }
    }

    /// The copies of all services.
    private final class KeyCopy implements Copy {
        private static final int CHANGES_EXPECTED = 16;

        private final VShardId vshard;
        private final Map<String, ServiceCopy> parts = new TreeMap<>();

        KeyCopy(VShardId vshard) {
            this.vshard = vshard;
            services.forEach((name, service) -> parts.put(name, open(service)));
        }

        /// Lists the keys; a failure cancels only the move.
        private ServiceCopy open(HostedService service) {
            try {
                return new ServiceCopy(service, vshard);
            } catch (Throwable failure) {
                throw new UnloadableState(
                        service.state().place() + " cannot list its keys", failure);
            }
        }

        private ServiceCopy part(String service) {
            return Objects.requireNonNull(parts.get(service));
        }

        @Override
        public void belongsTo(ShardedStateMachine.Move move) {
            parts.values().forEach(part -> part.belongsTo(move));
        }

        @Override
        public boolean isBehind() {
            return parts.values().stream().mapToLong(ServiceCopy::excess).sum() > CHANGES_EXPECTED;
        }

        @Override
        public Piece next(int bytesMax) {
            BytesWriter out = new BytesWriter();
            boolean isLast = true;
            for (ServiceCopy part : parts.values()) {
                isLast &= part.writeKeys(out, bytesMax);
            }
            for (ServiceCopy part : parts.values()) {
                part.writeChanges(out, isLast);
            }
            return new Piece(out.finish(), isLast);
        }

        @Override
        public void close() {
            copies.remove(this);
        }
    }
}
