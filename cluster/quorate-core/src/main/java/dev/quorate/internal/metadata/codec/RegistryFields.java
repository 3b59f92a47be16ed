package dev.quorate.internal.metadata.codec;

import dev.quorate.internal.metadata.NodeBoot;
import dev.quorate.metadata.NodeSession;
import dev.quorate.metadata.RegistryChange;
import dev.quorate.metadata.RegistryKey;
import dev.quorate.metadata.RegistryTable;
import dev.quorate.metadata.RegistryValue;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The fields of the registry, in entries and in the state. Tags are never changed or reused.
final class RegistryFields {
    private static final List<RegistryChange.EndSession.Cause> CAUSES =
            List.of(RegistryChange.EndSession.Cause.values());

    private RegistryFields() {}

    static FieldWriter writeSessionEnd(FieldWriter to, RegistryChange.EndSession e) {
        return to.message(1, boot(e.boot())).number(2, CAUSES.indexOf(e.cause()));
    }

    static RegistryChange.EndSession readSessionEnd(FieldReader from) {
        NodeBoot boot = requiredBoot(from);
        int cause = from.count(2);
        if (cause >= CAUSES.size()) {
            throw from.unknownKind("cause " + cause);
        }
        return new RegistryChange.EndSession(boot, CAUSES.get(cause), from.unknown());
    }

    static FieldWriter writePut(FieldWriter to, RegistryChange.Put e) {
        // as expected version, ANY is -1 and ABSENT is 0, which is left out
        return to.message(1, key(e.key()))
                .bytes(2, e.content())
                .message(3, boot(e.owner()))
                .number(4, e.expected());
    }

    static RegistryChange.Put readPut(FieldReader from) {
        return new RegistryChange.Put(
                readKey(from.message(1)),
                from.bytes(2),
                readBoot(from.message(3)),
                from.number(4),
                from.unknown());
    }

    static FieldWriter writeRemove(FieldWriter to, RegistryChange.Remove e) {
        return to.message(1, key(e.key())).number(4, e.expected());
    }

    static RegistryChange.Remove readRemove(FieldReader from) {
        return new RegistryChange.Remove(readKey(from.message(1)), from.number(4), from.unknown());
    }

    static FieldWriter writeSessionKeep(FieldWriter to, RegistryChange.KeepSession e) {
        return to.message(1, boot(e.boot())).number(2, e.micros());
    }

    static RegistryChange.KeepSession readSessionKeep(FieldReader from) {
        return new RegistryChange.KeepSession(requiredBoot(from), from.number(2), from.unknown());
    }

    private static NodeBoot requiredBoot(FieldReader from) {
        NodeBoot boot = readBoot(from.message(1));
        if (boot == null) {
            throw from.malformed("a session without a node");
        }
        return boot;
    }

    static FieldWriter table(RegistryTable table) {
        List<byte[]> values = new ArrayList<>();
        for (RegistryValue value : table.values()) {
            values.add(
                    new FieldWriter()
                            .message(1, key(value.key()))
                            .bytes(2, value.content())
                            .message(3, boot(value.owner()))
                            .number(4, value.createdIndex())
                            .number(5, value.changedIndex())
                            .toByteArray());
        }
        List<byte[]> sessions = new ArrayList<>();
        for (NodeSession session : table.sessions()) {
            sessions.add(
                    new FieldWriter()
                            .message(1, boot(session.boot()))
                            .number(2, session.expiresAtMicros())
                            .toByteArray());
        }
        return new FieldWriter()
                .sequence(1, values)
                .sequence(2, sessions)
                .message(3, ClientFields.table(table.clients()));
    }

    static RegistryTable readTable(ByteBuffer encoded) {
        FieldReader from = new FieldReader("registry", encoded);
        RegistryTable table = RegistryTable.EMPTY;
        @Nullable RegistryKey last = null;
        for (ByteBuffer part : from.sequence(1)) {
            FieldReader value = new FieldReader("registry value", part);
            RegistryKey key = readKey(value.message(1));
            if (last != null && last.compareTo(key) >= 0) {
                throw from.malformed("the keys do not ascend");
            }
            last = key;
            table =
                    table.with(
                            new RegistryValue(
                                    key,
                                    value.bytes(2),
                                    readBoot(value.message(3)),
                                    value.number(4),
                                    value.number(5)));
            value.requireAllKnown();
        }
        long lastNode = 0;
        for (ByteBuffer part : from.sequence(2)) {
            FieldReader session = new FieldReader("node session", part);
            NodeBoot boot = requiredBoot(session);
            if (boot.node().value() <= lastNode) {
                throw from.malformed("the nodes do not ascend");
            }
            lastNode = boot.node().value();
            table = table.with(new NodeSession(boot, session.number(2)));
            session.requireAllKnown();
        }
        table = table.with(ClientFields.readTable(from.message(3)));
        from.requireAllKnown();
        return table;
    }

    private static FieldWriter key(RegistryKey key) {
        return new FieldWriter().text(1, key.kind()).text(2, key.name()).text(3, key.member());
    }

    private static RegistryKey readKey(ByteBuffer encoded) {
        FieldReader from = new FieldReader("registry key", encoded);
        RegistryKey key = new RegistryKey(from.text(1), from.text(2), from.text(3));
        from.requireAllKnown();
        return key;
    }

    private static FieldWriter boot(@Nullable NodeBoot boot) {
        return boot == null
                ? new FieldWriter()
                : new FieldWriter().number(1, boot.node().value()).number(2, boot.incarnation());
    }

    private static @Nullable NodeBoot readBoot(ByteBuffer encoded) {
        if (!encoded.hasRemaining()) {
            return null;
        }
        FieldReader from = new FieldReader("boot of a node", encoded);
        NodeBoot boot = new NodeBoot(from.node(1), from.number(2));
        from.requireAllKnown();
        return boot;
    }
}
