package dev.quorate.message;

/// What an exception says about the call that has thrown it. Nodes and clients give the same
/// answers for the same cause.
///
/// ```java
/// } catch (RuntimeException failure) {
///     if (failure instanceof CallFailure call && call.retry() == CallFailure.Retry.SAFE) { … }
/// ```
public interface CallFailure {
    /// Whether to repeat a call.
    enum Retry {
        /// It may succeed later, and cannot take effect twice.
        SAFE,

        /// Only a read, or a write with the same idempotency key, may be repeated.
        WITH_SAME_KEY,

        /// It would fail again, or repeat an effect.
        NEVER
    }

    /// Whether this call may have changed something, or may still do so.
    default boolean mayBeApplied() {
        return true;
    }

    /// Whether to repeat the call.
    default Retry retry() {
        return Retry.NEVER;
    }
}
