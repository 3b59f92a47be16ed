package dev.quorate.internal.admin.http;

/// A certificate or key of the admin interface cannot be used; the message names the file.
public final class TlsFilesRefused extends RuntimeException {
    private static final long serialVersionUID = 1L;

    TlsFilesRefused(String sentence) {
        super(sentence);
    }

    TlsFilesRefused(String sentence, Throwable cause) {
        super(sentence, cause);
    }
}
