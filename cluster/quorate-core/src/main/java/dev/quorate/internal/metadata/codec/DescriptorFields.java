package dev.quorate.internal.metadata.codec;

import dev.quorate.metadata.DescriptorChange;
import dev.quorate.metadata.DescriptorId;
import dev.quorate.metadata.DescriptorLease;
import dev.quorate.metadata.DescriptorTable;
import dev.quorate.types.NodeId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// The fields of leases and drains of descriptors, in entries and in the state. Tags are never
/// changed or reused.
final class DescriptorFields {
    private DescriptorFields() {}

    static FieldWriter writeRelease(FieldWriter to, DescriptorChange.LeaseRelease e) {
        return to.number(1, e.node().value())
                .number(2, e.incarnation())
                .sequence(
                        3,
                        e.descriptors().stream().map(id -> descriptor(id).toByteArray()).toList());
    }

    static DescriptorChange.LeaseRelease readRelease(FieldReader from) {
        NodeId node = from.node(1);
        long incarnation = from.number(2);
        List<DescriptorId> descriptors = new ArrayList<>();
        for (ByteBuffer part : from.sequence(3)) {
            descriptors.add(readDescriptor(part));
        }
        return new DescriptorChange.LeaseRelease(node, incarnation, descriptors, from.unknown());
    }

    static FieldWriter writeDrainStart(FieldWriter to, DescriptorChange.DrainStart e) {
        return drain(to, e.descriptor(), e.upToVersion(), e.expiresAtMicros());
    }

    static DescriptorChange.DrainStart readDrainStart(FieldReader from) {
        DescriptorTable.Drain drain = readDrain(from);
        return new DescriptorChange.DrainStart(
                drain.descriptor(), drain.upToVersion(), drain.expiresAtMicros(), from.unknown());
    }

    static FieldWriter writeDrainAttempt(FieldWriter to, DescriptorChange.DrainAttempt e) {
        return attempt(to, e.drain(), e.attempt());
    }

    static DescriptorChange.DrainAttempt readDrainAttempt(FieldReader from) {
        return new DescriptorChange.DrainAttempt(readDrain(from), from.number(4), from.unknown());
    }

    static FieldWriter writeGrant(FieldWriter to, DescriptorChange.LeaseGrant e) {
        return to.message(1, lease(e.lease()));
    }

    static DescriptorChange.LeaseGrant readGrant(FieldReader from) {
        return new DescriptorChange.LeaseGrant(readLease(from.message(1)), from.unknown());
    }

    static FieldWriter writeDrainEnd(FieldWriter to, DescriptorChange.DrainEnd e) {
        return to.message(1, descriptor(e.descriptor()));
    }

    static DescriptorChange.DrainEnd readDrainEnd(FieldReader from) {
        return new DescriptorChange.DrainEnd(readDescriptor(from.message(1)), from.unknown());
    }

    static FieldWriter writeWithdrawal(FieldWriter to, DescriptorChange.DrainWithdrawal e) {
        return to.message(1, descriptor(e.descriptor())).number(4, e.attempt());
    }

    static DescriptorChange.DrainWithdrawal readWithdrawal(FieldReader from) {
        return new DescriptorChange.DrainWithdrawal(
                readDescriptor(from.message(1)), from.number(4), from.unknown());
    }

    static FieldWriter table(DescriptorTable table) {
        List<byte[]> leases = new ArrayList<>();
        for (DescriptorLease lease : table.leases()) {
            leases.add(lease(lease).toByteArray());
        }
        List<byte[]> drains = new ArrayList<>();
        for (DescriptorTable.Drain drain : table.drains()) {
            drains.add(
                    drain(
                                    new FieldWriter(),
                                    drain.descriptor(),
                                    drain.upToVersion(),
                                    drain.expiresAtMicros())
                            .toByteArray());
        }
        List<byte[]> attempts =
                table.attempts().stream()
                        .map(one -> attempt(new FieldWriter(), one.drain(), one.id()).toByteArray())
                        .toList();
        return new FieldWriter().sequence(1, leases).sequence(2, drains).sequence(3, attempts);
    }

    static DescriptorTable readTable(ByteBuffer encoded) {
        FieldReader from = new FieldReader("descriptors", encoded);
        List<DescriptorLease> leases = new ArrayList<>();
        for (ByteBuffer part : from.sequence(1)) {
            leases.add(readLease(part));
        }
        List<DescriptorTable.Drain> drains = new ArrayList<>();
        for (ByteBuffer part : from.sequence(2)) {
            FieldReader drain = new FieldReader("drain", part);
            drains.add(readDrain(drain));
            drain.requireAllKnown();
        }
        DescriptorTable table = new DescriptorTable(leases, drains);
        List<DescriptorTable.Attempt> attempts = new ArrayList<>();
        for (ByteBuffer part : from.sequence(3)) {
            FieldReader attempt = new FieldReader("drain attempt", part);
            attempts.add(new DescriptorTable.Attempt(readDrain(attempt), attempt.number(4)));
            attempt.requireAllKnown();
            table = table.with(attempts.getLast());
        }
        if (!table.attempts().equals(attempts)) {
            throw from.malformed("the drain attempts do not ascend");
        }
        from.requireAllKnown();
        return table;
    }

    private static FieldWriter attempt(FieldWriter to, DescriptorTable.Drain drain, long id) {
        return drain(to, drain.descriptor(), drain.upToVersion(), drain.expiresAtMicros())
                .number(4, id);
    }

    private static FieldWriter descriptor(DescriptorId id) {
        return new FieldWriter().number(1, id.tenant()).text(2, id.kind()).text(3, id.name());
    }

    private static DescriptorId readDescriptor(ByteBuffer encoded) {
        FieldReader from = new FieldReader("descriptor", encoded);
        DescriptorId id = new DescriptorId(from.number(1), from.text(2), from.text(3));
        from.requireAllKnown();
        return id;
    }

    private static FieldWriter lease(DescriptorLease lease) {
        return new FieldWriter()
                .message(1, descriptor(lease.descriptor()))
                .number(2, lease.version())
                .number(3, lease.node().value())
                .number(4, lease.incarnation())
                .number(5, lease.expiresAtMicros());
    }

    private static DescriptorLease readLease(ByteBuffer encoded) {
        FieldReader from = new FieldReader("lease", encoded);
        DescriptorLease lease =
                new DescriptorLease(
                        readDescriptor(from.message(1)),
                        from.number(2),
                        from.node(3),
                        from.number(4),
                        from.number(5));
        from.requireAllKnown();
        return lease;
    }

    private static FieldWriter drain(
            FieldWriter to, DescriptorId descriptor, long upToVersion, long expiresAtMicros) {
        return to.message(1, descriptor(descriptor))
                .number(2, upToVersion)
                .number(3, expiresAtMicros);
    }

    private static DescriptorTable.Drain readDrain(FieldReader from) {
        return new DescriptorTable.Drain(
                readDescriptor(from.message(1)), from.number(2), from.number(3));
    }
}
