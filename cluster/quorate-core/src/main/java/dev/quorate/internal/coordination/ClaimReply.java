package dev.quorate.internal.coordination;

import dev.quorate.internal.metadata.ClaimRefusal;
import dev.quorate.internal.metadata.QueuedClaim;
import java.util.List;
import java.util.SortedMap;

/// How a [ClaimRequest] has ended.
public sealed interface ClaimReply {
    /// It has succeeded; the request defines the numbers.
    record Done(long id, long detail) implements ClaimReply {}

    /// The claims on a name, the oldest first.
    record Queue(long version, List<QueuedClaim> claims) implements ClaimReply {}

    /// A setting, and the version on which a change can depend.
    record Setting(String value, long version) implements ClaimReply {}

    /// Settings by name.
    ///
    /// @param version differs for different settings; at least 1
    record Settings(long version, SortedMap<String, String> values) implements ClaimReply {}

    /// The state of group 0 forbids it.
    record Refused(ClaimRefusal cause, String sentence) implements ClaimReply {}

    /// It was not applied, and a retry fails again.
    ///
    /// @param kind one word for programs
    record Invalid(String kind, String sentence) implements ClaimReply {}

    /// It was not applied; a retry may succeed.
    record Unavailable(String sentence) implements ClaimReply {}

    /// It may have been applied, or may still be.
    record InDoubt(String sentence) implements ClaimReply {}
}
