package dev.quorate.internal.lane;

import dev.quorate.internal.boundary.UserCode;
import org.jspecify.annotations.Nullable;

/// The operator's log, as workers use it.
public interface LaneLog {
    /// An event that needs no action.
    void info(String event);

    /// A problem that the worker handles itself.
    void warn(String event, @Nullable Throwable cause);

    /// A failure: data is lost, or work has stopped.
    void error(String event, @Nullable Throwable cause);

    /// The boundary through which the worker calls the application's code.
    default UserCode userCode() {
        return UserCode.of(this::warn);
    }
}
