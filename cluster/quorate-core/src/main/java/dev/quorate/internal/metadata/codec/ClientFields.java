package dev.quorate.internal.metadata.codec;

import dev.quorate.internal.metadata.ClaimSession;
import dev.quorate.internal.metadata.ClientClaim;
import dev.quorate.internal.metadata.ClientTable;
import dev.quorate.internal.metadata.TimedHold;
import dev.quorate.metadata.ClientChange;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// The fields of the sessions, claims and timed locks of clients, in entries and in the state. Tags
/// are never changed or reused.
final class ClientFields {
    private ClientFields() {}

    static FieldWriter writeOpen(FieldWriter to, ClientChange.Open e) {
        return to.text(1, e.user()).number(2, e.nonce()).number(3, e.lifetimeMicros());
    }

    static ClientChange.Open readOpen(FieldReader from) {
        return new ClientChange.Open(from.text(1), from.number(2), from.number(3), from.unknown());
    }

    static FieldWriter writeRenew(FieldWriter to, ClientChange.Renew e) {
        List<byte[]> renewals = new ArrayList<>();
        for (ClientChange.Renewal one : e.renewals()) {
            renewals.add(
                    new FieldWriter().text(1, one.user()).number(2, one.session()).toByteArray());
        }
        return to.sequence(1, renewals);
    }

    static ClientChange.Renew readRenew(FieldReader from) {
        List<ClientChange.Renewal> renewals = new ArrayList<>();
        for (ByteBuffer part : from.sequence(1)) {
            FieldReader one = new FieldReader("renewal", part);
            renewals.add(new ClientChange.Renewal(one.text(1), one.number(2)));
            one.requireAllKnown();
        }
        return new ClientChange.Renew(renewals, from.unknown());
    }

    static FieldWriter writeClaim(FieldWriter to, ClientChange.Claim e) {
        return to.text(1, e.user())
                .number(2, e.session())
                .number(3, e.number())
                .text(4, e.kind())
                .text(5, e.name())
                .bytes(6, e.value())
                .number(7, e.via().value());
    }

    static ClientChange.Claim readClaim(FieldReader from) {
        return new ClientChange.Claim(
                from.text(1),
                from.number(2),
                from.number(3),
                from.text(4),
                from.text(5),
                from.bytes(6),
                from.node(7),
                from.unknown());
    }

    static FieldWriter writeHold(FieldWriter to, ClientChange.Hold e) {
        return to.text(1, e.user())
                .text(2, e.name())
                .text(3, e.holder())
                .number(4, e.number())
                .number(5, e.micros())
                .number(6, e.sentMicros());
    }

    static ClientChange.Hold readHold(FieldReader from) {
        return new ClientChange.Hold(
                from.text(1),
                from.text(2),
                from.text(3),
                from.number(4),
                from.number(5),
                from.number(6),
                from.unknown());
    }

    static FieldWriter writeAdopt(FieldWriter to, ClientChange.Adopt e) {
        return to.sequence(1, e.holds().stream().map(ClientFields::hold).toList());
    }

    static ClientChange.Adopt readAdopt(FieldReader from) {
        List<TimedHold> holds = new ArrayList<>();
        for (ByteBuffer part : from.sequence(1)) {
            holds.add(readStoredHold(new FieldReader("timed lock", part)));
        }
        return new ClientChange.Adopt(holds, from.unknown());
    }

    static FieldWriter table(ClientTable table) {
        return new FieldWriter()
                .sequence(1, table.sessions().stream().map(ClientFields::session).toList())
                .sequence(2, table.claims().stream().map(ClientFields::claim).toList())
                .sequence(3, table.holds().stream().map(ClientFields::hold).toList())
                .number(4, table.lastSession())
                .number(5, table.forgottenMicros());
    }

    private static byte[] session(ClaimSession session) {
        return new FieldWriter()
                .number(1, session.id())
                .text(2, session.user())
                .number(3, session.nonce())
                .number(4, session.lifetimeMicros())
                .number(5, session.expiresAtMicros())
                .number(6, session.lastNumber())
                .toByteArray();
    }

    private static byte[] claim(ClientClaim claim) {
        return new FieldWriter()
                .number(1, claim.session())
                .number(2, claim.number())
                .text(3, claim.kind())
                .text(4, claim.name())
                .bytes(5, claim.value())
                .number(6, claim.token())
                .number(7, claim.via().value())
                .toByteArray();
    }

    private static byte[] hold(TimedHold hold) {
        return new FieldWriter()
                .text(1, hold.name())
                .text(2, hold.holder())
                .text(3, hold.user())
                .number(4, hold.token())
                .number(5, hold.endsAtMicros())
                .number(6, hold.lastNumber())
                .toByteArray();
    }

    static ClientTable readTable(ByteBuffer encoded) {
        FieldReader from = new FieldReader("clients", encoded);
        ClientTable table = ClientTable.EMPTY;
        for (ByteBuffer part : from.sequence(1)) {
            table = table.with(readSession(new FieldReader("client session", part)));
        }
        for (ByteBuffer part : from.sequence(2)) {
            ClientClaim claim = readStoredClaim(new FieldReader("claim", part));
            if (table.session(claim.session()) == null) {
                throw from.malformed("a claim without a session");
            }
            table = table.with(claim);
        }
        for (ByteBuffer part : from.sequence(3)) {
            table = table.with(readStoredHold(new FieldReader("timed lock", part)));
        }
        table = table.withLastSession(Math.max(table.lastSession(), from.number(4)));
        table = table.withForgotten(from.number(5));
        from.requireAllKnown();
        byte[] given = new byte[encoded.remaining()];
        encoded.get(given);
        if (!Arrays.equals(given, table(table).toByteArray())) {
            throw from.malformed("the sessions, claims or timed locks do not ascend");
        }
        return table;
    }

    private static ClaimSession readSession(FieldReader from) {
        ClaimSession session =
                new ClaimSession(
                        from.number(1),
                        from.text(2),
                        from.number(3),
                        from.number(4),
                        from.number(5),
                        from.number(6));
        from.requireAllKnown();
        return session;
    }

    private static ClientClaim readStoredClaim(FieldReader from) {
        ClientClaim claim =
                new ClientClaim(
                        from.number(1),
                        from.number(2),
                        from.text(3),
                        from.text(4),
                        from.bytes(5),
                        from.number(6),
                        from.node(7));
        from.requireAllKnown();
        return claim;
    }

    private static TimedHold readStoredHold(FieldReader from) {
        TimedHold hold =
                new TimedHold(
                        from.text(1),
                        from.text(2),
                        from.text(3),
                        from.number(4),
                        from.number(5),
                        from.number(6));
        from.requireAllKnown();
        return hold;
    }
}
