package dev.quorate.internal.storage;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.nio.charset.Charset;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Operating system errors that are temporary: they end when resources are freed.
///
/// The JDK and RocksDB report them only as the C library's message, translated into the language of
/// the process. So the messages to compare with are read from the C library, too.
public enum SystemError {
    /// `ENOSPC`
    NO_SPACE(28, 28, "No space left on device"),
    /// `EDQUOT`
    QUOTA_EXCEEDED(122, 69, "Disk quota exceeded"),
    /// `EMFILE`: the process has no file descriptor left.
    TOO_MANY_OPEN_FILES(24, 24, "Too many open files"),
    /// `ENFILE`: the system has no file descriptor left.
    FILE_TABLE_FULL(23, 23, "Too many open files in system");

    private static final int TEXT_BYTES_MAX = 1024;

    private final int linuxNumber;
    private final int macNumber;
    private final String english;

    SystemError(int linuxNumber, int macNumber, String english) {
        this.linuxNumber = linuxNumber;
        this.macNumber = macNumber;
        this.english = english;
    }

    /// Whether a disk, or this user's share of it, is full.
    public static boolean isDiskFull(@Nullable String message) {
        return NO_SPACE.isIn(message)
                || QUOTA_EXCEEDED.isIn(message)
                // Windows
                || String.valueOf(message).contains("not enough space");
    }

    /// Whether no file descriptor is left.
    public static boolean isOutOfDescriptors(@Nullable String message) {
        return TOO_MANY_OPEN_FILES.isIn(message) || FILE_TABLE_FULL.isIn(message);
    }

    private boolean isIn(@Nullable String message) {
        return message != null && isIn(message, Texts.LOCAL.getOrDefault(this, english));
    }

    /// Whether an error message contains this error's text, in English or as `translated`.
    boolean isIn(String message, String translated) {
        return message.contains(english) || message.contains(translated);
    }

    /// Messages in the language of the process. Read when the first error occurs, because most
    /// processes never need the native call.
    private static final class Texts {
        static final Map<SystemError, String> LOCAL = read();

        private Texts() {}

        @SuppressWarnings("restricted") // the JDK offers no other way to error numbers
        private static Map<SystemError, String> read() {
            Map<SystemError, String> texts = new EnumMap<>(SystemError.class);
            String system = System.getProperty("os.name", "").toLowerCase(Locale.ROOT);
            boolean isMac = system.contains("mac");
            if (!isMac && !system.contains("linux")) {
                return texts;
            }
            try {
                Linker linker = Linker.nativeLinker();
                var strerror =
                        linker.downcallHandle(
                                linker.defaultLookup().findOrThrow("strerror"),
                                FunctionDescriptor.of(ADDRESS, JAVA_INT));
                Charset charset = Charset.forName(System.getProperty("sun.jnu.encoding", "UTF-8"));
                for (SystemError error : values()) {
                    int number = isMac ? error.macNumber : error.linuxNumber;
                    MemorySegment text = (MemorySegment) strerror.invokeExact(number);
                    texts.put(error, text.reinterpret(TEXT_BYTES_MAX).getString(0, charset));
                }
            } catch (Throwable unavailable) {
                // native access may be forbidden: only the English messages are recognised then
                texts.clear();
            }
            return texts;
        }
    }
}
