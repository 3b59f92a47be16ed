package dev.quorate.internal.kv.route;

import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.state.DataRequests;
import dev.quorate.internal.kv.state.StepKeys;
import dev.quorate.internal.kv.transaction.SlotRequest;
import dev.quorate.internal.listener.client.Plan;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.types.Limits;
import dev.quorate.kv.command.DataCall;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.types.SlotSet;
import java.util.function.UnaryOperator;

/// The plan of a command that groups of the store execute.
public sealed interface ShardPlan extends Plan.Delegated {
    /// A command that is sent as a whole.
    sealed interface OnShard extends ShardPlan permits Write, Read, Across {
        /// The slot of its first key.
        int slot();

        /// The write or query.
        default KvWrite.Step step() {
            return switch (this) {
                case Write(_, KvWrite write) -> new KvWrite.Step.Change(write);
                case Read(_, KvQuery query) -> new KvWrite.Step.Ask(query);
                case Across(SlotRequest request) -> request.step();
            };
        }
    }

    /// A transaction over any slots.
    record Across(SlotRequest request) implements OnShard {
        @Override
        public int slot() {
            return request.slot();
        }
    }

    /// A write to the log of the slot's group.
    record Write(int slot, KvWrite write) implements OnShard {}

    /// A query of the slot's group.
    record Read(int slot, KvQuery query) implements OnShard {}

    /// A command whose reply is changed, unless it is an error.
    record Mapped(OnShard command, UnaryOperator<Reply> change) implements ShardPlan {}

    /// A write or query of the group of a slot.
    static OnShard of(int slot, KvWrite.Step step) {
        return switch (step) {
            case KvWrite.Step.Change(KvWrite write) -> new Write(slot, write);
            case KvWrite.Step.Ask(KvQuery query) -> new Read(slot, query);
        };
    }

    /// Like [#of], but a transaction if one entry or query cannot execute the step.
    static OnShard overAnySlots(int slot, KvWrite.Step step) {
        SlotRequest request = SlotRequest.of(slot, step);
        SlotSet slots = request.slots();
        boolean isLocal =
                switch (step) {
                    case KvWrite.Step.Change(KvWrite.Delete _),
                            KvWrite.Step.Change(KvWrite.SetMany _) ->
                            slots.vshards().size() == 1;
                    default ->
                            slots.size() == 1
                                    && !StepKeys.hasPatterns(step)
                                    && !StepKeys.countsReceivers(step);
                };
        return isLocal ? of(slot, step) : new Across(request);
    }

    @Override
    default boolean acceptsReplyLimit() {
        return true;
    }

    @Override
    default long answerBytesMax(long valueBytesMax) {
        long number = 64;
        return switch (this) {
            case Across across -> of(across.slot(), across.step()).answerBytesMax(valueBytesMax);
            case Write(_, KvWrite.Set set) ->
                    set.answer() == KvWrite.Answer.OLD ? valueBytesMax : number;
            case Write(_, KvWrite.SetIf set) ->
                    set.answer() == KvWrite.Answer.OLD ? valueBytesMax : number;
            case Write(_, KvWrite.GetAndDelete _), Write(_, KvWrite.GetAndExpire _) ->
                    valueBytesMax;
            case Write(int slot, KvWrite.Transaction transaction) -> {
                long bytes = number;
                for (KvWrite.Step step : transaction.steps()) {
                    bytes += of(slot, step).answerBytesMax(valueBytesMax);
                }
                yield Math.min(Limits.SMALL_ANSWER_BYTES_MAX, bytes);
            }
            case Write(_, KvWrite.RunScript _), Read(_, KvQuery.RunScript _) ->
                    Limits.SMALL_VALUE_BYTES_MAX;
            case Write(_, KvWrite.Call(DataCall call)) -> answerBytesMax(call, valueBytesMax);
            case Read(_, KvQuery.Call(DataCall call)) -> answerBytesMax(call, valueBytesMax);
            case Write _ -> number;
            case Read(_, KvQuery.Get _), Read(_, KvQuery.Range _) -> valueBytesMax;
            case Read(_, KvQuery.GetMany(var keys)) ->
                    Math.min(Limits.SMALL_ANSWER_BYTES_MAX, keys.size() * valueBytesMax);
            case Read(_, KvQuery.Fields fields) ->
                    switch (fields.form()) {
                        case VALUE -> valueBytesMax;
                        case VALUES ->
                                Math.min(
                                        Limits.SMALL_ANSWER_BYTES_MAX,
                                        fields.names().size() * valueBytesMax);
                        case EXISTS, LENGTH -> number;
                    };
            // a page ends when it is larger than 1 MiB
            case Read(_, KvQuery.HashPage _) ->
                    Math.min(
                            Limits.SMALL_ANSWER_BYTES_MAX,
                            2 * ScanStep.KEY_BYTES_MAX + valueBytesMax);
            case Read(_, KvQuery.Hash(_, var form)) ->
                    form == KvQuery.HashForm.COUNT ? number : Limits.SMALL_ANSWER_BYTES_MAX;
            case Read _ -> number;
            case Mapped(OnShard command, _) ->
                    Math.min(Limits.SMALL_ANSWER_BYTES_MAX, command.answerBytesMax(valueBytesMax));
        };
    }

    private static long answerBytesMax(DataCall call, long valueBytesMax) {
        boolean hasCount = call.words().size() > 2;
        return switch (DataRequests.specOf(call).dispatch().reply()) {
            case NUMBERS -> 64L * call.words().size();
            case ONE_VALUE -> valueBytesMax;
            case ONE_OR_COUNT -> hasCount ? Limits.SMALL_ANSWER_BYTES_MAX : valueBytesMax;
            case PAGE -> 2 * ScanStep.KEY_BYTES_MAX + valueBytesMax;
            case MANY_VALUES -> Limits.SMALL_ANSWER_BYTES_MAX;
        };
    }
}
