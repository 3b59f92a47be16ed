package dev.quorate.metadata;

import dev.quorate.internal.metadata.Sha256;
import dev.quorate.internal.types.Checksums;
import dev.quorate.types.Bytes;

/// The certificate of an authority that signs node certificates.
///
/// @param der the certificate, DER
/// @param sha256 SHA-256 of `der`, used as its name; checked when an entry with it is applied
public record CaCertificate(Bytes der, Bytes sha256) {
    /// Largest certificate, in bytes.
    public static final int DER_LENGTH_MAX = 16_384;

    public CaCertificate {
        if (der.isEmpty() || der.length() > DER_LENGTH_MAX) {
            throw new IllegalArgumentException(
                    "a CA certificate has 1.." + DER_LENGTH_MAX + " bytes, not " + der.length());
        }
        Sha256.require("the name of a CA certificate", sha256);
    }

    /// Creates the record and computes the hash.
    public static CaCertificate of(Bytes der) {
        return new CaCertificate(der, Checksums.sha256(der));
    }

    /// Whether the hash matches the certificate.
    public boolean isConsistent() {
        return sha256.equals(Checksums.sha256(der));
    }

    @Override
    public String toString() {
        return "CA " + Sha256.brief(sha256);
    }
}
