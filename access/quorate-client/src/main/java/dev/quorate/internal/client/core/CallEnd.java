package dev.quorate.internal.client.core;

import dev.quorate.internal.client.resp.RespValue;

/// How a call has ended, after all its attempts.
public sealed interface CallEnd {
    /// A node has given the result.
    ///
    /// @param value also an error that is a result, such as `REFUSED` or `ENDED`
    /// @param sent when the successful attempt was sent
    /// @param address of that node
    record Replied(RespValue value, ClientTime sent, String address) implements CallEnd {
        /// The code of an error; empty for another value.
        public String code() {
            return value instanceof RespValue.Failure failure ? failure.code() : "";
        }
    }

    /// No attempt was applied, and none will be.
    ///
    /// @param code that of the node's error, or `TRYAGAIN`
    /// @param isOfLogin whether the nodes have refused the client's connections, and not the
    ///   command
    record NotApplied(String code, String sentence, boolean isOfLogin) implements CallEnd {
        public NotApplied(String code, String sentence) {
            this(code, sentence, /* isOfLogin= */ false);
        }

        /// Whether an operator can end its cause with a password, a user or a certificate.
        boolean isOfCredentials() {
            return isOfLogin || code.equals("WRONGPASS") || code.equals("NOAUTH");
        }
    }

    /// An attempt may have been applied, or may still be.
    record InDoubt(String sentence) implements CallEnd {}
}
