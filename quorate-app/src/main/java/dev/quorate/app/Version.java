package dev.quorate.app;

import dev.quorate.internal.admin.BuildVersion;
import picocli.CommandLine.IVersionProvider;

/// The version of this program, from the manifest of its jar.
final class Version implements IVersionProvider {
    /// The version, or `development` if the classes do not come from a jar.
    static String current() {
        return BuildVersion.current();
    }

    @Override
    public String[] getVersion() {
        return new String[] {
            "quorate " + current(), "Java ${java.version} (${java.vendor})",
        };
    }
}
