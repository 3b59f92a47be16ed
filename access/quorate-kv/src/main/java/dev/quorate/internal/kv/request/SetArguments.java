package dev.quorate.internal.kv.request;

import dev.quorate.internal.kv.command.Expiry;
import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.command.KvWrite.Answer;
import dev.quorate.internal.kv.command.KvWrite.Condition;
import dev.quorate.internal.listener.request.CommandSpec;
import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.types.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses the options of `SET`, `GETEX` and `DELEX`.
final class SetArguments {
    private final String command;
    private final List<Bytes> request;
    private Condition condition = Condition.ALWAYS;
    private Answer answer = Answer.OK;
    private @Nullable Expiry expiry;

    /// The value of `IFEQ` or `IFNE`.
    private @Nullable Bytes expected;

    private boolean equal;
    private int at;

    private SetArguments(String command, List<Bytes> request, int first) {
        this.command = command;
        this.request = request;
        this.at = first;
    }

    static KvWrite parse(List<Bytes> request) throws RefusedException {
        SetArguments options = new SetArguments("set", request, 3);
        while (options.at < request.size()) {
            options.setOption(CommandSpec.lower(request.get(options.at++)));
        }
        Expiry expiry = options.expiry == null ? new Expiry.Never() : options.expiry;
        Bytes expected = options.expected;
        if (expected != null) {
            return new KvWrite.SetIf(
                    request.get(1),
                    request.get(2),
                    options.equal,
                    expected,
                    options.answer,
                    expiry);
        }
        return new KvWrite.Set(
                request.get(1), request.get(2), options.condition, options.answer, expiry);
    }

    static KvWrite parseGetEx(List<Bytes> request) throws RefusedException {
        SetArguments options = new SetArguments("getex", request, 2);
        while (options.at < request.size()) {
            String option = CommandSpec.lower(request.get(options.at++));
            if (option.equals("persist")) {
                options.expire(new Expiry.Never());
            } else {
                options.timeOption(option);
            }
        }
        Expiry expiry = options.expiry == null ? new Expiry.Keep() : options.expiry;
        return new KvWrite.GetAndExpire(request.get(1), expiry);
    }

    /// `DELEX key [IFEQ value | IFNE value]`.
    static KvWrite parseDelEx(List<Bytes> request) throws RefusedException {
        if (request.size() == 2) {
            return new KvWrite.Delete(request.subList(1, 2));
        }
        SetArguments options = new SetArguments("delex", request, 3);
        options.compare(CommandSpec.lower(request.get(2)));
        Bytes expected = options.expected;
        if (expected == null || request.size() > 4) {
            throw RefusedException.syntax();
        }
        return new KvWrite.DeleteIf(request.get(1), options.equal, expected);
    }

    private void setOption(String option) throws RefusedException {
        switch (option) {
            case "nx" -> condition(Condition.IF_ABSENT);
            case "xx" -> condition(Condition.IF_PRESENT);
            case "get" -> answer = Answer.OLD;
            case "ifeq", "ifne", "ifdeq", "ifdne" -> compare(option);
            case "keepttl" -> expire(new Expiry.Keep());
            default -> timeOption(option);
        }
    }

    private void compare(String option) throws RefusedException {
        if (option.equals("ifdeq") || option.equals("ifdne")) {
            throw RefusedException.because(
                    "ERR digests are not supported: use IFEQ or IFNE with the value");
        }
        equal = option.equals("ifeq");
        boolean known = equal || option.equals("ifne");
        if (!known || at == request.size() || expected != null || condition != Condition.ALWAYS) {
            throw RefusedException.syntax();
        }
        expected = request.get(at++);
    }

    private void condition(Condition wanted) throws RefusedException {
        if (expected != null) {
            throw RefusedException.syntax();
        }
        if (condition != Condition.ALWAYS && condition != wanted) {
            throw RefusedException.syntax();
        }
        condition = wanted;
    }

    private void timeOption(String option) throws RefusedException {
        ExpiryUnit unit = ExpiryUnit.named(option);
        if (unit == null || at == request.size() || expiry != null) {
            throw RefusedException.syntax();
        }
        expire(unit.positive(command, request.get(at++)));
    }

    private void expire(Expiry wanted) throws RefusedException {
        if (expiry != null) {
            throw RefusedException.syntax();
        }
        expiry = wanted;
    }

    /// Whether the options of a `SET` make its reply depend on the value before.
    static boolean readsValue(List<Bytes> request) {
        return request.stream()
                .skip(3)
                .map(CommandSpec::lower)
                .anyMatch(List.of("get", "ifeq", "ifne")::contains);
    }
}
