package dev.quorate.internal.transport.failure;

import java.security.cert.CertificateException;

/// A refusal, with a code for programs and a message for operators.
///
/// Extends [CertificateException] so that a trust manager may throw it.
public final class Refused extends CertificateException {
    private static final long serialVersionUID = 1;

    private final RefusalCode code;

    public Refused(RefusalCode code, String sentence) {
        super(sentence);
        this.code = code;
    }

    public RefusalCode code() {
        return code;
    }

    /// Reason of the refusal, with advice where possible.
    public String sentence() {
        return String.valueOf(getMessage());
    }
}
