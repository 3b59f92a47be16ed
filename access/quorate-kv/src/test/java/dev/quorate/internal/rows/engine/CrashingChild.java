package dev.quorate.internal.rows.engine;

import dev.quorate.api.StateMachine;
import dev.quorate.api.StateMachine.Checkpoint;
import dev.quorate.api.StateMachine.Command;
import dev.quorate.internal.kv.command.Expiry;
import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.command.KvWrite.Answer;
import dev.quorate.internal.kv.command.KvWrite.Condition;
import dev.quorate.internal.kv.command.WriteCodec;
import dev.quorate.kv.KvStateMachines;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Process that applies, restores and destroys three groups until it is killed. After each step it
/// reports what must be durable. In every state, a counter equals the applied index.
final class CrashingChild {
    static final GroupId APPLIED = new GroupId(1);
    static final GroupId RESTORED = new GroupId(2);
    static final GroupId DESTROYED = new GroupId(3);
    static final Bytes COUNTER = Bytes.utf8("counter");
    static final int REMEMBERED = 10;

    private static final int BATCH = 200;
    static final int PADDING_ROWS = 400;
    private static final int PADDING_BYTES = 20_000;

    enum Kind {
        MEMORY,
        ROCKS;

        KvStateMachines open(Path directory) {
            return switch (this) {
                case MEMORY -> KvStateMachines.memory(directory);
                case ROCKS -> KvStateMachines.rocks(directory);
            };
        }
    }

    private final Writer out =
            new OutputStreamWriter(
                    new FileOutputStream(FileDescriptor.out), StandardCharsets.UTF_8);
    private final KvStateMachines machines;

    private CrashingChild(KvStateMachines machines) {
        this.machines = machines;
    }

    public static void main(String[] arguments) throws Exception {
        // the log must not mix with the reports on standard output
        System.setOut(System.err);
        Kind kind = Kind.valueOf(arguments[0]);
        new CrashingChild(kind.open(Path.of(arguments[1]))).run();
    }

    private void run() throws Exception {
        StateMachine applied = machines.open(APPLIED);
        StateMachine restored = machines.open(RESTORED);
        StateMachine destroyed = machines.open(DESTROYED);
        long index = applied.durableApplied();
        if (index == 0) {
            index = applyPadding(applied);
        }
        for (long iteration = 1 + index / BATCH; ; iteration++) {
            count(applied, index, 1);
            index += BATCH;
            applied.flush();
            report("applied", applied.durableApplied());

            byte[] content = content(applied);
            report("restoring", index);
            ByteArrayInputStream in = new ByteArrayInputStream(content);
            restored.restore(index, in::read);
            report("restored", index);

            destroyed.destroy();
            destroyed.close();
            report("destroyed", iteration - 1);
            destroyed = machines.open(DESTROYED);
            count(destroyed, 0, iteration);
            destroyed.flush();
        }
    }

    /// Applies a batch of entries, each of which adds `step` to the counter.
    private static void count(StateMachine machine, long after, long step) {
        Bytes increment = WriteCodec.encode(new KvWrite.Increment(COUNTER, step));
        for (long index = after + 1; index <= after + BATCH; index++) {
            List<Bytes> forget = new ArrayList<>();
            if (index > REMEMBERED) {
                forget.add(Bytes.utf8(Long.toString(index - REMEMBERED)));
            }
            machine.apply(
                    List.of(
                            new Command(
                                    index,
                                    index * 10,
                                    increment,
                                    Bytes.utf8(Long.toString(index)),
                                    forget)));
        }
    }

    /// Writes enough data that a restore takes some time, and sets the counter.
    private static long applyPadding(StateMachine machine) {
        Bytes value = Bytes.wrap(new byte[PADDING_BYTES]);
        List<Command> commands = new ArrayList<>();
        for (long index = 1; index <= PADDING_ROWS; index++) {
            Bytes command =
                    WriteCodec.encode(
                            index < PADDING_ROWS
                                    ? new KvWrite.Set(
                                            Bytes.utf8("pad" + index),
                                            value,
                                            Condition.ALWAYS,
                                            Answer.OK,
                                            new Expiry.Never())
                                    : new KvWrite.Increment(COUNTER, PADDING_ROWS));
            commands.add(new Command(index, index * 10, command));
        }
        machine.apply(commands);
        return PADDING_ROWS;
    }

    private static byte[] content(StateMachine machine) throws Exception {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        try (Checkpoint checkpoint = machine.checkpoint()) {
            checkpoint.writeTo(content::write);
        }
        return content.toByteArray();
    }

    private void report(String step, long number) throws IOException {
        out.write(step + " " + number + "\n");
        out.flush();
    }
}
