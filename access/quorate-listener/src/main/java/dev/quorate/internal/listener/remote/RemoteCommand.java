package dev.quorate.internal.listener.remote;

import dev.quorate.internal.listener.client.Plan;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.remote.RemoteError;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// A command `Q.*` whose arguments and rights are checked.
///
/// @param start sends it; a further call has no further effect, unless the reply is always small
public record RemoteCommand(
        Effect effect, boolean waits, CallerRights caller, Supplier<CompletableFuture<Reply>> start)
        implements Plan.Delegated {
    /// The memory that is reserved for a reply at first, in bytes.
    public static final long REPLY_BYTES = 2 << 10;

    @Override
    public long answerBytesMax(long valueBytesMax) {
        return REPLY_BYTES;
    }

    /// What an attempt without a result may have done.
    public enum Effect {
        READ(RemoteError.Code.TRYAGAIN),
        WRITE(RemoteError.Code.UNKNOWN);

        private final RemoteError.Code code;

        Effect(RemoteError.Code code) {
            this.code = code;
        }

        /// The error for an attempt that ends without its result.
        public Reply interrupted(String cause) {
            return RemoteReplies.error(new RemoteError(code, cause));
        }
    }
}
