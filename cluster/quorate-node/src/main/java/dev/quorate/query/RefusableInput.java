package dev.quorate.query;

/// An exception whose cause may lie in a client's own input. A procedure then passes it on as a
/// refusal, and not as a failure of the application.
public interface RefusableInput {
    /// The reason for the client; empty if the cause may lie in the application.
    String reasonForClient();
}
