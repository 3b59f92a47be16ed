package dev.quorate.internal.service;

import dev.quorate.api.ShardedStateMachine;
import dev.quorate.api.ShardedStateMachine.Move;
import dev.quorate.api.StateMachine.Command;
import dev.quorate.api.StateMachine.QueryContext;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.service.Counters;
import dev.quorate.service.Service;
import dev.quorate.service.Services;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.function.Supplier;

/// One replica of a group that hosts the service "s", with its own log indexes.
final class TestGroup {
    final GroupId id;
    private final Services services;
    ShardedStateMachine machine;
    long index;

    TestGroup(long id, Service<Long, Long, Long> service) {
        this.id = new GroupId(id);
        services = Services.of(service);
        machine = (ShardedStateMachine) services.open(this.id);
    }

    static Service<Long, Long, Long> service(Supplier<? extends Counters> state) {
        return Service.of(
                "s",
                state,
                new Service.Codecs<>(
                        Counters.NUMBER, Counters.NUMBER, Counters.NUMBER, Counters.TABLE));
    }

    Bytes apply(Bytes command) {
        index++;
        return machine.apply(List.of(new Command(index, index, command))).getFirst();
    }

    ServiceAnswer add(String key, long amount) {
        return add(key, amount, 1);
    }

    ServiceAnswer add(String key, long amount, int version) {
        return ServiceAnswer.decode(
                apply(
                        new ServiceRequest("s", key, Counters.NUMBER.encode(amount))
                                .encode(version)));
    }

    Bytes query(Bytes query) {
        return machine.query(query, new QueryContext(index, index, 0, Long.MAX_VALUE));
    }

    long count(String key) {
        Bytes reply = query(new ServiceRequest("s", key, Counters.NUMBER.encode(0L)).encode());
        return Counters.NUMBER.decode(
                ((ServiceAnswer.Value) ServiceAnswer.decode(reply)).encoded());
    }

    byte[] saved() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        machine.checkpoint().writeTo(out::write);
        return out.toByteArray();
    }

    void load(byte[] saved) {
        machine = (ShardedStateMachine) services.open(id);
        machine.restore(index, new ByteArrayInputStream(saved)::read);
    }

    /// Moves the vShard of a key from this epoch to the next one.
    ///
    /// @param meanwhile runs after the first complete copy
    void move(String key, TestGroup target, long epoch, int clusterVersion, Runnable meanwhile) {
        VShardId vshard = ServiceShards.of(key);
        try (ShardedStateMachine.Copy copy = machine.copy(vshard)) {
            // the pieces of earlier versions have no changes
            if (clusterVersion >= ClusterVersion.V4) {
                copy.belongsTo(new Move(id, epoch, target.id, epoch + 1, clusterVersion));
            }
            target.receive(copy);
            meanwhile.run();
            target.receive(copy);
        }
        apply(machine.removing(vshard));
    }

    void move(String key, TestGroup target, long epoch) {
        move(key, target, epoch, ClusterVersion.V4, () -> {});
    }

    private void receive(ShardedStateMachine.Copy copy) {
        ShardedStateMachine.Piece piece;
        do {
            piece = copy.next(64);
            apply(machine.loading(piece.content(), List.of()));
        } while (!piece.isLast());
    }
}
