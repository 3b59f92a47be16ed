package dev.quorate.internal.admin;

import java.lang.module.ModuleDescriptor;
import java.util.Optional;

/// The version of Quorate, from its jar.
public final class BuildVersion {
    private BuildVersion() {}

    /// The version, or `development` if the classes do not come from a jar.
    public static String current() {
        return Optional.ofNullable(BuildVersion.class.getModule().getDescriptor())
                .flatMap(ModuleDescriptor::rawVersion)
                .or(() ->
                        Optional.ofNullable(
                                BuildVersion.class.getPackage().getImplementationVersion()))
                .orElse("development");
    }
}
