package dev.quorate.internal.service;

import dev.quorate.internal.boundary.UserCode;
import dev.quorate.internal.machine.CauseWords;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.MalformedBytes;

/// The answer of a service to a command or a query.
public sealed interface ServiceAnswer {
    /// An answer.
    ///
    /// @param encoded in the service's format
    record Value(Bytes encoded) implements ServiceAnswer {}

    /// A refusal.
    ///
    /// @param sentence the reason
    record Refused(String sentence) implements ServiceAnswer {
        /// The answer after an unexpected exception.
        static Refused failure(String service, Throwable cause) {
            return new Refused(CauseWords.serviceFailure(service, UserCode.describe(cause)));
        }

        /// Whether the service has failed instead of refusing, so that its state may have changed.
        public boolean isFailureOf(String service) {
            return CauseWords.isServiceFailure(service, sentence);
        }
    }

    /// Encodes the answer: a kind, then its content.
    default Bytes encode() {
        return switch (this) {
            case Value(Bytes encoded) -> new BytesWriter().u8(1).bytes(encoded).finish();
            case Refused(String sentence) -> new BytesWriter().u8(2).text(sentence).finish();
        };
    }

    /// Decodes what [#encode()] wrote.
    ///
    /// @throws MalformedBytes if it is not an answer
    static ServiceAnswer decode(Bytes encoded) {
        BytesReader in = new BytesReader(encoded);
        int kind = in.u8();
        ServiceAnswer answer =
                switch (kind) {
                    case 1 -> new Value(in.bytes());
                    case 2 -> new Refused(in.text());
                    default -> throw new MalformedBytes("an answer of kind " + kind);
                };
        in.end();
        return answer;
    }
}
