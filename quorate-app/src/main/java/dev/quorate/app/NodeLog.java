package dev.quorate.app;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.rolling.FixedWindowRollingPolicy;
import ch.qos.logback.core.rolling.RollingFileAppender;
import ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy;
import ch.qos.logback.core.util.FileSize;
import dev.quorate.internal.admin.http.AdminAccess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.LoggerFactory;

/// Configures a node's log: `node.log` in its directory, of limited size, and standard error.
/// Changes through the admin interface are in `audit.log`, too.
public final class NodeLog {
    private static final String PATTERN = "%d{ISO8601} %-5level [%thread] %logger{24} %msg%n";
    private static final String FILE_MAX = "16MB";
    private static final int OLD_FILES = 3;
    private static final Duration INITIALISED = Duration.ofSeconds(10);

    private NodeLog() {}

    /// Selects the log configuration of commands, unless the user has named one. Must run before
    /// the first logger is created. The file is not `logback.xml`, which would also configure
    /// applications that have this jar.
    static void forCommands() {
        System.getProperties()
                .putIfAbsent("logback.configurationFile", "dev/quorate/app/command-log.xml");
    }

    /// Replaces the process's log configuration.
    ///
    /// @param terminal whether to log to standard error as well
    public static void to(Path directory, boolean terminal) {
        LoggerContext context = context();
        context.reset();
        Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        root.setLevel(Level.INFO);
        context.getLogger("io.netty").setLevel(Level.WARN);
        root.addAppender(file(context, directory, "node.log"));
        context.getLogger(AdminAccess.AUDIT).addAppender(file(context, directory, "audit.log"));
        if (terminal) {
            ConsoleAppender<ILoggingEvent> console = new ConsoleAppender<>();
            console.setTarget("System.err");
            root.addAppender(started(console, context));
        }
    }

    /// The context of the log. While another thread initialises the log, SLF4J returns a
    /// substitute.
    private static LoggerContext context() {
        long untilNanos = System.nanoTime() + INITIALISED.toNanos();
        while (System.nanoTime() - untilNanos < 0) {
            if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
                return context;
            }
            LockSupport.parkNanos(1_000_000);
        }
        throw new IllegalStateException(
                "the log is not written by Logback but by "
                        + LoggerFactory.getILoggerFactory().getClass().getName());
    }

    private static OutputStreamAppender<ILoggingEvent> file(
            LoggerContext context, Path directory, String fileName) {
        String name = directory.resolve(fileName).toString();
        RollingFileAppender<ILoggingEvent> file = new RollingFileAppender<>();
        file.setContext(context);
        file.setFile(name);

        FixedWindowRollingPolicy rolling = new FixedWindowRollingPolicy();
        rolling.setContext(context);
        rolling.setParent(file);
        rolling.setFileNamePattern(name + ".%i");
        rolling.setMinIndex(1);
        rolling.setMaxIndex(OLD_FILES);
        rolling.start();
        file.setRollingPolicy(rolling);

        SizeBasedTriggeringPolicy<ILoggingEvent> trigger = new SizeBasedTriggeringPolicy<>();
        trigger.setContext(context);
        trigger.setMaxFileSize(FileSize.valueOf(FILE_MAX));
        trigger.start();
        file.setTriggeringPolicy(trigger);
        return started(file, context);
    }

    private static OutputStreamAppender<ILoggingEvent> started(
            OutputStreamAppender<ILoggingEvent> appender, LoggerContext context) {
        EscapingLayout layout = new EscapingLayout();
        layout.setContext(context);
        layout.setPattern(PATTERN);
        layout.start();
        LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
        encoder.setContext(context);
        encoder.setLayout(layout);
        encoder.start();
        appender.setContext(context);
        appender.setEncoder(encoder);
        appender.start();
        return appender;
    }
}
