package dev.quorate.internal.enrolment;

import dev.quorate.api.Outcome.Retry;
import dev.quorate.metadata.CaCertificate;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.types.NodeId;

/// The decision about a certificate request.
public sealed interface EnrolmentDecision {
    /// Group 0 must decide first: the caller proposes the entry, waits until it is applied here,
    /// and asks again.
    record Propose(MetadataEntry entry) implements EnrolmentDecision {}

    /// Group 0 has approved: the caller issues the certificate.
    ///
    /// @param fromMicros start of its validity, in microseconds since the epoch; the same on every
    ///   issuing node, so that all issue the same certificate
    /// @param signer the authority that signs
    record Issue(NodeId node, long fromMicros, CaCertificate signer) implements EnrolmentDecision {}

    /// The request is refused.
    ///
    /// @param sentence the reason for the requester; contains nothing that is confidential to
    ///   members
    record Refuse(Retry retry, String sentence) implements EnrolmentDecision {}
}
