package dev.quorate.internal.node.runtime;

import dev.quorate.internal.boundary.UserCode;
import dev.quorate.internal.lane.LaneLog;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The log of a lane's worker, under the name of its class.
public record LaneLogger(Logger log, UserCode userCode) implements LaneLog {
    public static LaneLogger of(Class<?> worker) {
        Logger log = LoggerFactory.getLogger(worker);
        return new LaneLogger(log, UserCode.of(log::warn));
    }

    @Override
    public void info(String event) {
        log.info("{}", event);
    }

    @Override
    public void warn(String event, @Nullable Throwable cause) {
        log.warn("{}", event, cause);
    }

    @Override
    public void error(String event, @Nullable Throwable cause) {
        log.error("{}", event, cause);
    }
}
