package dev.quorate.internal.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.api.ShardedStateMachine;
import dev.quorate.api.StateMachine.Command;
import dev.quorate.api.UnknownCommand;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.service.Counters;
import dev.quorate.service.OldFields;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.GroupId;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A service that no command has reached leaves nothing that would hinder a rollback.
class UnusedServiceTest {
    private static final HexFormat HEX = HexFormat.of();

    private final ServiceMachine old = new ServiceMachine(List.of(Counters.named("a")));
    private final ServiceMachine canary = withBoth();

    private static ServiceMachine withBoth() {
        return new ServiceMachine(List.of(Counters.named("a"), Counters.named("b")));
    }

    private static void apply(ServiceMachine machine, Bytes command) {
        machine.apply(List.of(new Command(1, 1, command)));
    }

    private static Bytes command(String service, int clusterVersion) {
        return new ServiceRequest(service, "k", Counters.NUMBER.encode(1L))
                .encode(OldFields.of(1, clusterVersion));
    }

    private static Bytes pieceOf(ServiceMachine source, int clusterVersion) {
        var copy = source.copy(ServiceShards.of("k"));
        copy.belongsTo(
                new ShardedStateMachine.Move(new GroupId(1), 1, new GroupId(2), 2, clusterVersion));
        return source.loading(copy.next(1_000).content(), List.of());
    }

    private void rollBack() {
        Spool saved = Spool.inMemory();
        canary.checkpoint().writeTo(saved);
        old.restore(1, saved.reader());
    }

    @Test
    void itIsNotSaved() {
        apply(canary, command("a", ClusterVersion.V5));
        rollBack();

        assertThat(old.isMovable()).isTrue();
        assertThat(old.stateFormat()).isEqualTo(canary.stateFormat());
    }

    @Test
    void whatAMoveLeavesOfItIsDropped() {
        apply(old, pieceOf(withBoth(), ClusterVersion.V5));
        apply(canary, pieceOf(withBoth(), ClusterVersion.V5));
        rollBack();

        assertThat(old.isMovable()).isTrue();
    }

    @Test
    void itIsNotMarkedBeforeClusterVersionFive() {
        // only the kind of its record of changes tells a piece of version 4 from a later one
        String piece = HEX.formatHex(pieceOf(withBoth(), ClusterVersion.V4).toByteArray());
        apply(canary, Bytes.wrap(HEX.parseHex(piece.replace(recordOfB(5), recordOfB(3)))));
        rollBack();

        assertThat(old.isMovable()).isFalse();
    }

    private static String recordOfB(int kind) {
        return HEX.formatHex(new BytesWriter().text("b").text("").u8(kind).finish().toByteArray());
    }

    @Test
    void movedKeysAreNeverDropped() {
        ServiceMachine source = withBoth();
        apply(source, command("b", ClusterVersion.V4));
        Bytes piece = pieceOf(source, ClusterVersion.V5);
        assertThatThrownBy(() -> apply(old, piece)).isInstanceOf(UnknownCommand.class);

        apply(canary, piece);
        rollBack();
        assertThat(old.isMovable()).isFalse();
    }
}
