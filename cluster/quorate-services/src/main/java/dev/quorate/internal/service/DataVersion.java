package dev.quorate.internal.service;

import dev.quorate.internal.olddata.PastFeature;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.service.Codec;

/// The version field of requests, saved states, and moved or stored keys: the version of the
/// service, and a flag for data that must be decoded [strictly][Codec#strict] (ADR 41).
public final class DataVersion {
    private static final int STRICT = 1 << 30;

    /// The state is read with [ExactCodec#withAnyText]. Set only together with [#STRICT].
    private static final int ANY_TEXT = 1 << 28;

    /// See [PastFeature#EXACT_JSON]. Set only together with the other flags.
    private static final int EXACT = 1 << 27;

    private static final int FLAGS = STRICT | ANY_TEXT | EXACT;

    private DataVersion() {}

    /// The field for a new command that needs a version of its service.
    public static int of(int serviceVersion) {
        return serviceVersion | FLAGS;
    }

    /// The variant of a codec for a command with this field.
    public static <C> Codec<C> codec(Codec<C> latest, int field) {
        Codec<C> commands = ExactCodec.of(latest).inClusterVersion(clusterVersion(field));
        if (isStrict(field)) {
            return commands.strict();
        }
        return field == ServiceRequest.UNVERSIONED ? commands.legacy() : commands;
    }

    static boolean isStrict(int field) {
        return (field & STRICT) != 0;
    }

    static boolean hasAnyText(int field) {
        return (field & ANY_TEXT) != 0;
    }

    public static int serviceVersion(int field) {
        return field & ~FLAGS;
    }

    public static int clusterVersion(int field) {
        if ((field & EXACT) != 0) {
            return ClusterVersion.V7;
        }
        if (isStrict(field)) {
            return hasAnyText(field) ? ClusterVersion.V6 : ClusterVersion.V5;
        }
        return field == ServiceRequest.UNVERSIONED ? ClusterVersion.V1 : ClusterVersion.V4;
    }

    /// The field of data that depends on both.
    static int merge(int one, int other) {
        return Math.max(serviceVersion(one), serviceVersion(other)) | ((one | other) & FLAGS);
    }
}
