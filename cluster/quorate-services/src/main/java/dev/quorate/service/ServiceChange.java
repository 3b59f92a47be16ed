package dev.quorate.service;

import dev.quorate.internal.service.EventKind;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import org.jspecify.annotations.Nullable;

/// A command that a service has applied, as its watchers see it. Refused commands change nothing
/// and are not reported.
///
/// @param index the entry in the log of the group that owned the key at that time
/// @param stampMicros its log time. The commands of a transaction share an index, and each has the
///   [ServiceCommand#stampMicros] with which it was applied
/// @param answer what its client was answered
public record ServiceChange<C, A extends @Nullable Object>(
        String key, C command, A answer, long index, long stampMicros)
        implements ServiceEvent<C, A> {
    /// Encodes the content of a [Change].
    public static Bytes encode(Bytes command, Bytes answer) {
        return new BytesWriter().bytes(command).bytes(answer).finish();
    }

    /// Whether a change of a service is a command, and not another [ServiceEvent].
    public static boolean isOne(Change change) {
        return EventKind.isCommand(change);
    }

    /// Decodes a change of a service.
    ///
    /// @throws IllegalArgumentException if this version of the program cannot decode it
    public static <C, A extends @Nullable Object> ServiceChange<C, A> of(
            Service<C, ?, A> service, Change change) {
        BytesReader in = new BytesReader(change.content());
        return new ServiceChange<>(
                change.key().toUtf8(),
                service.commands().decode(in.bytes()),
                service.answers().decode(in.bytes()),
                change.index(),
                change.stampMicros());
    }
}
