package dev.quorate.internal.listener.resp;

/// The client violated the protocol or exceeded a limit. The connection must be closed, because the
/// start of the next request is unknown.
public final class ProtocolException extends Exception {
    private static final long serialVersionUID = 1L;

    ProtocolException(String detail) {
        super("ERR Protocol error: " + detail);
    }
}
