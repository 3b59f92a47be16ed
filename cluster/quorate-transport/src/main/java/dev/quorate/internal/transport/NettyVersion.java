package dev.quorate.internal.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.EventExecutor;
import java.lang.module.ModuleDescriptor;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Checks which Netty is on the classpath. Frameworks often manage its version, and with an older
/// one links fail with missing classes.
public final class NettyVersion {
    private static final String NEEDED = "4.2";

    /// One class of each artifact. Netty's own list of versions also contains those of copies that
    /// other libraries have renamed for themselves.
    private static final List<Class<?>> USED =
            List.of(
                    ByteBuf.class,
                    Channel.class,
                    ByteToMessageDecoder.class,
                    QuicChannel.class,
                    SslHandler.class,
                    EventExecutor.class);

    private NettyVersion() {}

    /// Why links cannot work; empty if they can.
    public static String problem() {
        Map<String, String> found = new TreeMap<>();
        for (Class<?> used : USED) {
            found.put(used.getPackageName(), versionOf(used));
        }
        return problem(found);
    }

    /// The version of the artifact that contains a class; empty if it does not say.
    private static String versionOf(Class<?> used) {
        String version = used.getPackage().getImplementationVersion();
        ModuleDescriptor module = used.getModule().getDescriptor();
        if (version == null && module != null) {
            version = module.rawVersion().orElse("");
        }
        return version == null ? "" : version;
    }

    /// @param found versions by package or artifact
    static String problem(Map<String, String> found) {
        for (Map.Entry<String, String> part : found.entrySet()) {
            String[] numbers = part.getValue().split("\\.", -1);
            boolean isOld =
                    numbers.length > 1
                            && numbers[0].equals("4")
                            && numbers[1].chars().allMatch(Character::isDigit)
                            && Integer.parseInt(numbers[1]) < 2;
            if (isOld) {
                return "Quorate needs Netty %s or later, and %s on the classpath is %s. A framework manages the version: set it to 4.2, in Spring Boot by the property netty.version, or import io.netty:netty-bom before the framework's own BOM"
                        .formatted(NEEDED, part.getKey(), part.getValue());
            }
        }
        return "";
    }
}
