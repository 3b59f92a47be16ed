package dev.quorate.internal.transport.enrolment;

import dev.quorate.internal.transport.EnrolmentReply;
import dev.quorate.internal.transport.EnrolmentRequest;
import dev.quorate.types.NodeId;
import org.jspecify.annotations.Nullable;

/// Decides on the requests that an [EnrolmentServer] receives.
@FunctionalInterface
public interface Registrar {
    /// Answers a request for this node's cluster. Called on a separate thread and may block, for
    /// example for group 0. May be called concurrently.
    ///
    /// @param caller node whose certificate the client presented; null for none
    EnrolmentReply answer(@Nullable NodeId caller, EnrolmentRequest request);
}
