package dev.quorate.internal.service;

import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.MalformedBytes;

/// A command or a query of a service, as it is in the log or sent to a replica. The format is
/// described in `docs/formats/service.md`.
///
/// @param payload the encoded command or query
public record ServiceRequest(String service, String key, Bytes payload) {
    /// The version of a request in the format that all releases understand.
    public static final int UNVERSIONED = 0;

    private static final int FORMAT = 1;
    private static final int VERSIONED_FORMAT = 3;

    /// Encodes the request.
    public Bytes encode() {
        return new BytesWriter().u8(FORMAT).text(service).text(key).bytes(payload).finish();
    }

    /// Encodes the request so that only replicas with this version of the service execute it.
    public Bytes encode(int version) {
        return version == UNVERSIONED
                ? encode()
                : new BytesWriter()
                        .u8(VERSIONED_FORMAT)
                        .i32(version)
                        .text(service)
                        .text(key)
                        .bytes(payload)
                        .finish();
    }

    /// The version of the service that an encoded request needs.
    ///
    /// @throws MalformedBytes if it is not a request of a known format
    public static int versionOf(Bytes encoded) {
        return readVersion(new BytesReader(encoded));
    }

    /// Whether these bytes are a command from cluster version 5 on.
    static boolean isStrict(Bytes encoded) {
        return encoded.length() > Integer.BYTES
                && encoded.at(0) == VERSIONED_FORMAT
                && DataVersion.isStrict(versionOf(encoded));
    }

    /// Decodes what [#encode()] wrote.
    ///
    /// @throws MalformedBytes if it is not a request of a known format
    public static ServiceRequest decode(Bytes encoded) {
        BytesReader in = new BytesReader(encoded);
        readVersion(in);
        ServiceRequest request = new ServiceRequest(in.text(), in.text(), in.bytes());
        in.end();
        return request;
    }

    /// The name of the service in an encoded request.
    ///
    /// @throws MalformedBytes if there is none
    public static String serviceOf(Bytes encoded) {
        BytesReader in = new BytesReader(encoded);
        readVersion(in);
        return in.text();
    }

    /// The key in an encoded request or [KeyUpdate].
    ///
    /// @throws MalformedBytes if there is none
    static String keyOf(Bytes encoded) {
        if (!KeyUpdate.isOne(encoded)) {
            return decode(encoded).key();
        }
        BytesReader in = new BytesReader(encoded);
        readVersion(in);
        in.bytes();
        return in.text();
    }

    private static int readVersion(BytesReader in) {
        int format = in.u8();
        return switch (format) {
            case FORMAT -> UNVERSIONED;
            case VERSIONED_FORMAT, KeyUpdate.FORMAT -> in.i32();
            default -> throw new MalformedBytes("a request of a service in format " + format);
        };
    }
}
