package dev.quorate.internal.kv.state;

import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.rows.engine.Engine;
import dev.quorate.internal.rows.keyspace.Work;
import java.util.List;
import java.util.function.IntFunction;

/// Applies the lines of a [TextLog] to a machine, and returns their replies and steps.
final class CommandRunner {
    private static final int CHUNK = 2_000;

    final TestMachine test;

    CommandRunner(Engine engine) {
        test = new TestMachine(engine);
    }

    Reply run(String line) {
        KvWrite write = TextLog.write(line);
        Reply reply = test.write(write);
        boolean isWrapped = write instanceof KvWrite.Transaction && !line.startsWith("multi ");
        return isWrapped && reply instanceof Reply.Sequence(List<Reply> one)
                ? one.getFirst()
                : reply;
    }

    /// The steps of a command that succeeds; each row that it reads or writes takes some.
    long steps(String line) {
        if (run(line) instanceof Reply.Failure(String text)) {
            throw new AssertionError(line + ": " + text);
        }
        return Work.STEPS_MAX - test.machine.stepsLeft();
    }

    /// Repeats a command until it had the arguments of all numbers below `count`.
    void fill(String command, int count, IntFunction<String> arguments) {
        for (int first = 0; first < count; first += CHUNK) {
            StringBuilder line = new StringBuilder(command);
            for (int i = first; i < Math.min(count, first + CHUNK); i++) {
                line.append(' ').append(arguments.apply(i));
            }
            steps(line.toString());
        }
    }

    /// The strings in a reply.
    List<String> texts(String line) {
        return switch (run(line)) {
            case Reply.Bulk bulk -> List.of(bulk.value().toUtf8());
            case Reply.Sequence(List<Reply> items) -> texts(items);
            case Reply.Members(List<Reply> items) -> texts(items);
            case Reply other -> throw new AssertionError(line + ": " + other);
        };
    }

    private static List<String> texts(List<Reply> items) {
        return items.stream().map(item -> ((Reply.Bulk) item).value().toUtf8()).toList();
    }

    void sweep() {
        while (test.machine.tickAtMicros() == 0) {
            test.tick();
        }
    }
}
