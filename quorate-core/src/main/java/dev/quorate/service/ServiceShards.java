package dev.quorate.service;

import dev.quorate.api.ShardedStateMachine.Copy;
import dev.quorate.api.ShardedStateMachine.Piece;
import dev.quorate.api.StateMachine.Remembered;
import dev.quorate.api.UnknownCommand;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.KeySlot;
import dev.quorate.types.MalformedBytes;
import dev.quorate.types.VShardId;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;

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

    /// A key of a service.
    private record ServiceKey(String service, String key) {}

    static VShardId of(String key) {
        return KeySlot.vshardOf(key.getBytes(StandardCharsets.UTF_8));
    }

    /// The vShard of a command or query; none if it is about no single key.
    static List<VShardId> of(Bytes request) {
        try {
            String key =
                    ChangesQuery.isOne(request)
                            ? ChangesQuery.decode(request).key()
                            : ServiceRequest.decode(request).key();
            return key == null ? List.of() : List.of(of(key));
        } catch (MalformedBytes _) {
            return List.of();
        }
    }

    /// Must be called after each command.
    void changed(String service, String key) {
        copies.forEach(copy -> copy.changed(new ServiceKey(service, key)));
    }

    /// Must be called after a service may have changed any of its keys.
    void changed(String service) {
        copies.forEach(copy -> copy.changed(service));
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
    void execute(Bytes command, Map<Bytes, Bytes> remembered) {
        BytesReader in = new BytesReader(command);
        if (in.u8() == REMOVE) {
            remove(new VShardId(in.i32()));
            return;
        }
        for (int left = in.count(8); left > 0; left--) {
            remembered.put(in.bytes(), in.bytes());
        }
        while (in.hasMore()) {
            String name = in.text();
            String key = in.text();
            HostedService service = services.get(name);
            if (service == null) {
                throw new UnknownCommand(
                        "keys of service %s arrive, which this node does not host".formatted(name));
            }
            service.remove(key);
            if (in.u8() == 1) {
                service.add(in.bytes());
            }
        }
    }

    private void remove(VShardId vshard) {
        for (HostedService service : services.values()) {
            for (String key : keys(service, vshard)) {
                service.remove(key);
            }
        }
    }

    /// In the same order on all replicas.
    private static Set<String> keys(HostedService service, VShardId vshard) {
        Set<String> keys = new TreeSet<>(service.keys());
        keys.removeIf(key -> !of(key).equals(vshard));
        return keys;
    }

    /// Sends each key once, and again when it has changed.
    private final class KeyCopy implements Copy {
        private static final int CHANGES_EXPECTED = 16;

        private final VShardId vshard;
        private final Set<ServiceKey> waiting = new LinkedHashSet<>();
        private final Set<ServiceKey> sent = new LinkedHashSet<>();

        // keys that were sent, and how many the copy should need
        private long written;
        private final long expected;

        KeyCopy(VShardId vshard) {
            this.vshard = vshard;
            services.keySet().forEach(this::changed);
            expected = 2L * waiting.size() + CHANGES_EXPECTED;
        }

        @Override
        public boolean isBehind() {
            return written > expected;
        }

        private void changed(ServiceKey key) {
            if (of(key.key()).equals(vshard)) {
                waiting.add(key);
            }
        }

        private void changed(String name) {
            HostedService service = services.get(name);
            if (service != null) {
                keys(service, vshard).forEach(key -> waiting.add(new ServiceKey(name, key)));
            }
            // those that are gone now
            sent.stream().filter(key -> key.service().equals(name)).forEach(waiting::add);
        }

        @Override
        public Piece next(int bytesMax) {
            BytesWriter out = new BytesWriter();

            Iterator<ServiceKey> keys = waiting.iterator();
            while (keys.hasNext() && out.length() < bytesMax) {
                ServiceKey next = keys.next();
                keys.remove();
                write(next, out);
                written++;
            }
            return new Piece(out.finish(), waiting.isEmpty());
        }

        private void write(ServiceKey next, BytesWriter out) {
            HostedService service = services.get(next.service());
            boolean exists = service != null && service.keys().contains(next.key());
            out.text(next.service()).text(next.key()).u8(exists ? 1 : 0);
            if (service == null || !exists) {
                sent.remove(next);
            } else {
                sent.add(next);
                out.bytes(service.save(next.key()));
            }
        }

        @Override
        public void close() {
            copies.remove(this);
        }
    }
}
