package dev.quorate.internal.kvsim.entities;

import dev.quorate.api.Outcome;
import dev.quorate.internal.effect.EffectEvaluator;
import dev.quorate.internal.effect.Evaluation;
import dev.quorate.internal.effect.EvaluationBatch;
import dev.quorate.internal.effect.FairQueue;
import dev.quorate.types.Bytes;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Reports the messages that an evaluator rejects. Their callers may never learn of it, because
/// their nodes retry.
record ObservedEvaluator(EffectEvaluator target, Consumer<Outcome.Rejected> rejections)
        implements EffectEvaluator {
    @Override
    public List<Evaluation> run(long nowNanos, Predicate<Bytes> isApplied) {
        List<Evaluation> results = target.run(nowNanos, isApplied);
        for (Evaluation result : results) {
            if (result instanceof Evaluation.Rejected rejected) {
                rejections.accept(rejected.outcome());
            }
        }
        return results;
    }

    @Override
    public Mode mode() {
        return target.mode();
    }

    @Override
    public void submit(EvaluationBatch batch) {
        target.submit(batch);
    }

    @Override
    public boolean isBusy() {
        return target.isBusy();
    }

    @Override
    public boolean hasUsedSlice() {
        return target.hasUsedSlice();
    }

    @Override
    public void beginSlice() {
        target.beginSlice();
    }

    @Override
    public boolean mayRead() {
        return target.mayRead();
    }

    @Override
    public FairQueue.@Nullable Owner ownerOf(Bytes query) {
        return target.ownerOf(query);
    }

    @Override
    public void beginQuery(long clusterMicros, long deadlineNanos) {
        target.beginQuery(clusterMicros, deadlineNanos);
    }

    @Override
    public boolean detachCall() {
        return target.detachCall();
    }

    @Override
    public void resume(long nowNanos) {
        target.resume(nowNanos);
    }

    @Override
    public boolean hasDetachedCalls() {
        return target.hasDetachedCalls();
    }

    @Override
    public void share(int groups) {
        target.share(groups);
    }
}
