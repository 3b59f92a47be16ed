package dev.quorate.app;

import dev.quorate.admin.NodeAdmin;
import dev.quorate.node.Quorate;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;

/// The earlier name of [NodeAdmin]. That class is in the module `quorate-admin`, which brings
/// neither the store nor Logback.
public final class AdminInterface implements AutoCloseable {
    private final NodeAdmin admin;

    private AdminInterface(NodeAdmin admin) {
        this.admin = admin;
    }

    /// See [NodeAdmin#start(Quorate, Path, InetSocketAddress)].
    public static AdminInterface start(Quorate node, Path directory, InetSocketAddress address)
            throws IOException {
        return new AdminInterface(NodeAdmin.start(node, directory, address));
    }

    /// The address, such as `http://127.0.0.1:8081`.
    public String url() {
        return admin.url();
    }

    @Override
    public void close() {
        admin.close();
    }
}
