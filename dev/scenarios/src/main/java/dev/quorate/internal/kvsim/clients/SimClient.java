package dev.quorate.internal.kvsim.clients;

import dev.quorate.internal.client.core.ClientCore;
import dev.quorate.internal.client.core.ClientNetwork;
import dev.quorate.internal.client.core.ClientObserver;
import dev.quorate.internal.client.core.ClientSettings;
import dev.quorate.internal.client.core.ClientTime;
import dev.quorate.internal.kvsim.cluster.ClientPorts;
import dev.quorate.internal.kvsim.cluster.SimSocket;
import dev.quorate.internal.sim.Prng;
import dev.quorate.internal.sim.SimCluster;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// A process with the production core of a client, and with clocks of its own that may be wrong.
public final class SimClient implements ClientNetwork {
    private static final long YEAR_MILLIS = 365L * 24 * 3_600_000;

    final String name;
    private final ClientPorts ports;
    private final SimCluster cluster;
    private final ClientCore core;
    private final Map<Long, SimSocket> sockets = new LinkedHashMap<>();
    private final ArrayDeque<Consumer<ClientCore>> postponed = new ArrayDeque<>();
    private final long startMicros;
    private final long driftPpm;

    /// Whether its monotonic clock stands still in a pause. Then the wall clock is not set back
    /// during one, because no clock would show the pause.
    private final boolean suspends;

    private long offsetNanos;
    private long wallOffsetMillis;
    private long wakeMicros;
    private long cutUntilMicros;
    private boolean isPaused;
    private boolean isDead;

    /// The last state that the core has reported.
    ClientObserver.State state = ClientObserver.State.SUSPENDED;

    public SimClient(ClientPorts ports, String name, long sessionMillis) {
        this(ports, name, sessionMillis, ports::addresses);
    }

    /// A client that is configured with these addresses.
    public SimClient(
            ClientPorts ports, String name, long sessionMillis, Supplier<List<String>> addresses) {
        this.ports = ports;
        this.name = name;
        cluster = ports.program.cluster;
        Prng random = cluster.random();
        startMicros = trueMicros();
        driftPpm = random.nextLong(-40_000, 40_000);
        suspends = random.nextBoolean();
        offsetNanos = random.nextLong();
        wallOffsetMillis = random.nextBoolean() ? 0 : random.nextLong(-YEAR_MILLIS, YEAR_MILLIS);
        core =
                new ClientCore(
                        new ClientSettings(addresses.get(), List.of(), sessionMillis),
                        this,
                        random.fork(),
                        now(),
                        new ClientObserver() {
                            @Override
                            public void stateChanged(State next) {
                                state = next;
                            }
                        });
    }

    private long trueMicros() {
        return cluster.simulation().trueTimeMicros();
    }

    private ClientTime now() {
        long micros = trueMicros() - startMicros;
        return new ClientTime(
                offsetNanos + 1_000 * micros + micros * driftPpm / 1_000,
                trueMicros() / 1_000 + wallOffsetMillis);
    }

    /// Steps the core, at once unless the process is paused.
    public void step(Consumer<ClientCore> input) {
        if (isDead) {
            return;
        }
        if (isPaused) {
            postponed.add(input);
            return;
        }
        long delayNanos = core.step(now(), () -> input.accept(core)) + 1_000;
        long dueMicros = trueMicros() + delayNanos / 1_000;
        if (dueMicros < wakeMicros || wakeMicros <= trueMicros()) {
            wakeMicros = dueMicros;
            cluster.after(
                    delayNanos,
                    () -> {
                        if (wakeMicros == dueMicros) {
                            wakeMicros = 0;
                            step(_ -> {});
                        }
                    });
        }
    }

    /// Steps the core after the present step, as a thread of the application does.
    public void later(long delayNanos, Consumer<ClientCore> input) {
        cluster.after(delayNanos, () -> step(input));
    }

    /// Steps the core of a paused process before all its other inputs.
    void stepFirst(Consumer<ClientCore> input) {
        postponed.addFirst(input);
    }

    /// Stalls one direction of all connections, also of new ones.
    public void cutOff(Duration time, boolean ofRequests) {
        cluster.event(name + " is cut off for " + time);
        cutUntilMicros = trueMicros() + time.toNanos() / 1_000;
        sockets.values().forEach(socket -> socket.stall(ofRequests, time));
    }

    boolean isRunning() {
        return !isPaused && !isDead;
    }

    public boolean isDead() {
        return isDead;
    }

    public void pause(Duration time) {
        if (!isRunning()) {
            return;
        }
        isPaused = true;
        cluster.event(name + " pauses for " + time);
        long beforeNanos = now().nanos();
        cluster.after(
                time.toNanos(),
                () -> {
                    offsetNanos -= suspends ? now().nanos() - beforeNanos : 0;
                    isPaused = false;
                    while (!postponed.isEmpty()) {
                        step(postponed.remove());
                    }
                    step(_ -> {});
                });
    }

    public void setWallClock() {
        long millis = cluster.random().pick(List.of(2_000L, 20_000L, YEAR_MILLIS));
        boolean isSetBack = !(suspends && isPaused) && !cluster.random().nextBoolean();
        wallOffsetMillis += isSetBack ? -millis : millis;
        cluster.event(name + " gets a wall clock that is " + wallOffsetMillis + " ms ahead");
        if (suspends && isSetBack) {
            step(_ -> {});
        }
    }

    public void crash() {
        cluster.event(name + " crashes");
        isDead = true;
        sockets.values().forEach(SimSocket::close);
        sockets.clear();
    }

    /// Closes the client in order.
    public void stop() {
        step(core -> core.close(/* releases= */ true, () -> isDead = true));
    }

    public List<SimSocket> sockets() {
        return List.copyOf(sockets.values());
    }

    @Override
    public void connect(long id, String address) {
        SimSocket socket =
                ports.connect(
                        address,
                        bytes -> step(core -> core.received(id, bytes, bytes.length)),
                        () -> step(core -> core.disconnected(id, "reset", /* isFinal= */ false)));
        if (socket == null) {
            later(1_000_000, core -> core.disconnected(id, "refused", /* isFinal= */ false));
        } else {
            sockets.put(id, socket);
            socket.stall(
                    /* ofRequests= */ true,
                    Duration.ofNanos(1_000 * Math.max(0, cutUntilMicros - trueMicros())));
        }
    }

    @Override
    public void send(long id, byte[] bytes) {
        SimSocket socket = sockets.get(id);
        if (socket != null) {
            socket.send(bytes);
        }
    }

    @Override
    public void close(long id) {
        SimSocket socket = sockets.remove(id);
        if (socket != null) {
            socket.close();
        }
    }
}
