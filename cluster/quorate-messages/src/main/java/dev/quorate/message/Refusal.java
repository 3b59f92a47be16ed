package dev.quorate.message;

import java.util.Objects;
import java.util.Optional;

/// A handler refuses a message, with a typed reason. Nothing has changed.
///
/// ```java
/// throw new Refusal(new NoCredit(5));                      // in the handler
/// Optional<NoCredit> why = refusal.reason(NoCredit.class); // at the caller
/// ```
public class Refusal extends RuntimeException implements CallFailure {
    private static final long serialVersionUID = 1L;

    private final transient Object reason;

    /// Creates a refusal, without a stack trace.
    ///
    /// @param reason a record, an enum constant or a text. It travels as JSON under the simple name
    ///   of its class
    public Refusal(Object reason) {
        super(null, null, false, false);
        this.reason = Objects.requireNonNull(reason, "a refusal needs a reason");
    }

    /// The reason, if it has this class, or one that this sealed interface permits.
    public <T> Optional<T> reason(Class<T> type) {
        return Optional.of(reason).filter(type::isInstance).map(type::cast);
    }

    @Override
    public String getMessage() {
        return String.valueOf(reason);
    }

    @Override
    public boolean mayBeApplied() {
        return false;
    }

    @Override
    public Retry retry() {
        return Retry.NEVER;
    }

    /// Whether it is the reply to a call, and was not created by this program's own code.
    public boolean isReplyToCall() {
        return false;
    }
}
