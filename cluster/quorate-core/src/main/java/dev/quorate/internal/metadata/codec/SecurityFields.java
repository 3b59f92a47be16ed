package dev.quorate.internal.metadata.codec;

import dev.quorate.metadata.CaCertificate;
import dev.quorate.metadata.CaTrust;
import dev.quorate.metadata.CaTrustChange;
import dev.quorate.metadata.Identities;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.types.NodeId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The fields of authorities and keys, in entries and in the state. Tags are never changed or
/// reused.
final class SecurityFields {
    private SecurityFields() {}

    static FieldWriter writeDenial(FieldWriter to, MetadataEntry.DenyNode e) {
        return to.number(1, e.node().value())
                .text(2, e.reason())
                .numbers(3, e.silent().stream().mapToLong(NodeId::value).toArray())
                .flag(4, e.care() == MetadataEntry.DenyNode.Care.FORCED);
    }

    static MetadataEntry.DenyNode readDenial(FieldReader from) {
        NodeId node = from.node(1);
        String reason = from.text(2);
        List<NodeId> silent = new ArrayList<>();
        for (long id : from.numbers(3)) {
            silent.add(new NodeId(id));
        }
        MetadataEntry.DenyNode.Care care =
                from.flag(4)
                        ? MetadataEntry.DenyNode.Care.FORCED
                        : MetadataEntry.DenyNode.Care.SAFE;
        return new MetadataEntry.DenyNode(node, reason, silent, care, from.unknown());
    }

    static FieldWriter writeEstablish(FieldWriter to, CaTrustChange.Establish e) {
        return certificate(to, e.certificate());
    }

    static CaTrustChange.Establish readEstablish(FieldReader from) {
        return new CaTrustChange.Establish(readCertificate(from), from.unknown());
    }

    static FieldWriter writeStage(FieldWriter to, CaTrustChange.Stage e) {
        return certificate(to, e.certificate());
    }

    static CaTrustChange.Stage readStage(FieldReader from) {
        return new CaTrustChange.Stage(readCertificate(from), from.unknown());
    }

    static FieldWriter trust(CaTrust trust) {
        long[] reissued = trust.reissued().stream().mapToLong(NodeId::value).toArray();
        List<byte[]> retired = new ArrayList<>();
        for (CaTrust.Retired gone : trust.retired()) {
            retired.add(
                    new FieldWriter()
                            .bytes(1, gone.sha256())
                            .number(2, gone.index())
                            .toByteArray());
        }
        return new FieldWriter()
                .message(1, optional(trust.issuer()))
                .message(2, optional(trust.staged()))
                .flag(3, trust.returning())
                .numbers(4, reissued)
                .sequence(5, retired);
    }

    static CaTrust readTrust(ByteBuffer encoded) {
        FieldReader from = new FieldReader("trust", encoded);
        CaCertificate issuer = readOptional(from.message(1));
        CaCertificate staged = readOptional(from.message(2));
        boolean returning = from.flag(3);
        List<NodeId> reissued = new ArrayList<>();
        for (long node : from.numbers(4)) {
            reissued.add(new NodeId(node));
        }
        List<CaTrust.Retired> retired = new ArrayList<>();
        for (ByteBuffer part : from.sequence(5)) {
            FieldReader gone = new FieldReader("retired authority", part);
            retired.add(new CaTrust.Retired(gone.bytes(1), gone.number(2)));
            gone.requireAllKnown();
        }
        from.requireAllKnown();
        return new CaTrust(issuer, staged, returning, reissued, retired);
    }

    static FieldWriter identities(Identities identities) {
        List<byte[]> staged = new ArrayList<>();
        for (Identities.StagedKey key : identities.staged()) {
            staged.add(
                    new FieldWriter()
                            .number(1, key.node().value())
                            .bytes(2, key.spkiSha256())
                            .toByteArray());
        }
        List<byte[]> revoked = new ArrayList<>();
        for (Identities.RevokedKey key : identities.revoked()) {
            revoked.add(
                    new FieldWriter()
                            .bytes(1, key.spkiSha256())
                            .optionalNode(2, key.node())
                            .text(3, key.reason())
                            .number(4, key.index())
                            .toByteArray());
        }
        return new FieldWriter().sequence(1, staged).sequence(2, revoked);
    }

    static Identities readIdentities(ByteBuffer encoded) {
        FieldReader from = new FieldReader("identities", encoded);
        List<Identities.StagedKey> staged = new ArrayList<>();
        for (ByteBuffer part : from.sequence(1)) {
            FieldReader key = new FieldReader("staged key", part);
            staged.add(new Identities.StagedKey(key.node(1), key.bytes(2)));
            key.requireAllKnown();
        }
        List<Identities.RevokedKey> revoked = new ArrayList<>();
        for (ByteBuffer part : from.sequence(2)) {
            FieldReader key = new FieldReader("revoked key", part);
            revoked.add(
                    new Identities.RevokedKey(
                            key.bytes(1), key.optionalNode(2), key.text(3), key.number(4)));
            key.requireAllKnown();
        }
        from.requireAllKnown();
        return new Identities(staged, revoked);
    }

    private static FieldWriter certificate(FieldWriter to, CaCertificate certificate) {
        return to.bytes(1, certificate.der()).bytes(2, certificate.sha256());
    }

    private static CaCertificate readCertificate(FieldReader from) {
        return new CaCertificate(from.bytes(1), from.bytes(2));
    }

    private static FieldWriter optional(@Nullable CaCertificate certificate) {
        FieldWriter to = new FieldWriter();
        return certificate == null ? to : certificate(to, certificate);
    }

    private static @Nullable CaCertificate readOptional(ByteBuffer encoded) {
        if (!encoded.hasRemaining()) {
            return null;
        }
        FieldReader from = new FieldReader("CA certificate", encoded);
        CaCertificate certificate = readCertificate(from);
        from.requireAllKnown();
        return certificate;
    }
}
