package dev.quorate.bench;

import java.io.IOException;

/// The error with which a node answered a request.
final class RefusedRequest extends IOException {
    private static final long serialVersionUID = 1;

    private final String error;

    RefusedRequest(String error) {
        super("the node refused: " + error);
        this.error = error;
    }

    /// The text of the error, such as `MOVED 1 127.0.0.1:7001`.
    String error() {
        return error;
    }
}
