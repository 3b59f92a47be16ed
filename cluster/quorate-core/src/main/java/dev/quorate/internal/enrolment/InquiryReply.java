package dev.quorate.internal.enrolment;

import dev.quorate.types.Bytes;
import dev.quorate.types.ClusterId;

/// The result of an [Inquiry].
public sealed interface InquiryReply {
    /// The founder belongs to no cluster. This is no promise.
    ///
    /// @param founder its own inquiry
    record Empty(Inquiry founder) implements InquiryReply {}

    /// The node may enter a cluster.
    ///
    /// @param grant what it must save, encoded by the shell; may contain the CA's key
    record Admitted(ClusterId cluster, Bytes grant) implements InquiryReply {
        /// Omits the grant.
        @Override
        public String toString() {
            return "Admitted[" + cluster + "]";
        }
    }

    /// The node's key was revoked or has been in use: the node needs a new one.
    record KeySpent() implements InquiryReply {}

    /// The founder could not be reached, or cannot admit the node yet.
    record NotYet(String cause) implements InquiryReply {}

    /// The founder has another secret or another cluster name.
    record Denied(String cause) implements InquiryReply {}
}
