package dev.quorate.kv.state;

import dev.quorate.kv.command.KvQuery;
import dev.quorate.kv.command.KvWrite;
import dev.quorate.kv.command.KvWrite.Step;
import dev.quorate.kv.command.Reply;
import dev.quorate.kv.keyspace.Keyspace;
import dev.quorate.kv.keyspace.LimitExceeded;
import dev.quorate.kv.keyspace.Work;

/// Executes requests on the private copy of a transaction, with the results and limits that each
/// would have as a log entry or query.
public final class StepExecutor {
    private StepExecutor() {}

    /// Executes one request. At a limit it changes nothing.
    public static Reply execute(Keyspace keys, Step step, long micros) {
        boolean isLimited =
                step instanceof Step.Change || step instanceof Step.Ask(KvQuery.RunScript _);
        keys.work().begin(isLimited ? Work.STEPS_MAX : Long.MAX_VALUE);
        try {
            return switch (step) {
                case Step.Change(KvWrite write) -> new Writes(keys).apply(write, micros);
                case Step.Ask(KvQuery query) -> new KvQueries(keys).answer(query, micros, micros);
            };
        } catch (LimitExceeded limit) {
            return limit.reply();
        }
    }
}
