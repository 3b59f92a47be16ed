package dev.quorate.internal.core;

import dev.quorate.internal.raft.RaftInput;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The reads of one group that wait for a read index. Those of one turn share a question, which is
/// asked after all of them have begun.
final class ReadQuestions {
    private final List<Request> strict = new ArrayList<>();
    private final List<Request> leased = new ArrayList<>();
    private final Map<Long, List<Request>> open = new HashMap<>();

    void add(Request read) {
        (read.mayUseLease() ? leased : strict).add(read);
    }

    /// Asks for the reads that were added since the last call.
    ///
    /// @param ids never repeats one, so that a late answer to an old question confirms no new read
    void ask(LongSupplier ids, Consumer<RaftInput> raft) {
        ask(strict, /* mayUseLease= */ false, ids, raft);
        ask(leased, /* mayUseLease= */ true, ids, raft);
    }

    private void ask(
            List<Request> reads, boolean mayUseLease, LongSupplier ids, Consumer<RaftInput> raft) {
        if (!reads.isEmpty()) {
            long id = ids.getAsLong();
            open.put(id, List.copyOf(reads));
            reads.clear();
            raft.accept(new RaftInput.Read(id, mayUseLease));
        }
    }

    /// Removes a question, and returns its reads; null if the id is not that of a question.
    @Nullable List<Request> answered(long id) {
        return open.remove(id);
    }
}
