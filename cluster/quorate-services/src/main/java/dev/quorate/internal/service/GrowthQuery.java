package dev.quorate.internal.service;

import dev.quorate.api.StateMachine;
import dev.quorate.internal.boundary.UserCode;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Asks whether a command would enlarge the state of its service, which is over its budget (ADR
/// 69). The replica applies it to a copy.
///
/// @param isExact whether even a large state is copied; otherwise an empty one stands in for it
/// @param command an encoded [ServiceRequest]
public record GrowthQuery(boolean isExact, Bytes command) {
    /// The reply if it would; otherwise the reply is empty.
    public static final Bytes GROWS = Bytes.wrap(new byte[] {1});

    private static final int FORMAT = 7;
    private static final int SMALL_BYTES_MAX = 256 << 10;

    /// Encodes the query.
    public Bytes encode() {
        return new BytesWriter().u8(FORMAT).u8(isExact ? 1 : 0).bytes(command).finish();
    }

    static boolean isOne(Bytes query) {
        return !query.isEmpty() && query.at(0) == FORMAT;
    }

    static GrowthQuery decode(Bytes query) {
        BytesReader in = new BytesReader(query);
        in.u8();
        GrowthQuery decoded = new GrowthQuery(in.below(2) == 1, in.bytes());
        in.end();
        return decoded;
    }

    boolean grows(HostedService service, StateMachine.QueryContext at, Supplier<Spool> spools) {
        ServiceRequest request = ServiceRequest.decode(command);
        TypedState<?, ?, ?, ?> live = service.holderOf(request.key());
        if (live.freesMemory(request.payload())) {
            return false;
        }
        String part = live.isMovable() ? request.key() : null;
        if (live.encodedBytes(part, SMALL_BYTES_MAX) > SMALL_BYTES_MAX) {
            // a copy for each refused command would hold up the group's other services
            boolean growsEmpty = enlarges(live.empty(), part, at);
            if (growsEmpty || !isExact) {
                return growsEmpty;
            }
        }
        return enlarges(live.copy(part, spools), part, at);
    }

    private boolean enlarges(
            TypedState<?, ?, ?, ?> trial, @Nullable String part, StateMachine.QueryContext at) {
        ServiceRequest request = ServiceRequest.decode(command);
        long before = trial.encodedBytes(part, Long.MAX_VALUE);
        // a refusal or failure is reported when the command is applied
        var _ =
                trial.apply(
                        request,
                        ServiceRequest.versionOf(command),
                        at.appliedIndex() + 1,
                        Math.max(at.appliedMicros() + 1, at.nowMicros()),
                        UserCode.UNREPORTED,
                        _ -> {});
        return trial.encodedBytes(part, before) > before;
    }
}
