package dev.quorate.internal.kv.request;

import dev.quorate.internal.kv.command.KvWrite.Step;
import dev.quorate.internal.listener.request.CommandSpec;
import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.internal.listener.resp.Decimal;
import dev.quorate.types.Bytes;
import java.util.List;

/// Handler of a command that has an opcode of its own: makes the typed write or query.
///
/// Replicas translate the commands of scripts, so a change must depend on the entry's version.
@FunctionalInterface
public interface Translation {
    /// Translates a request whose number of arguments is valid.
    Step of(Input request) throws RefusedException;

    /// A request.
    ///
    /// @param valueBytesMax longest value, in bytes
    record Input(CommandSpec spec, List<Bytes> words, int valueBytesMax) {
        Bytes key() {
            return words.get(1);
        }

        Bytes word(int position) {
            return words.get(position);
        }

        List<Bytes> from(int position) {
            return words.subList(position, words.size());
        }

        long integer(int position) throws RefusedException {
            return Decimal.parse(word(position)).orElseThrow(RefusedException::notAnInteger);
        }
    }
}
