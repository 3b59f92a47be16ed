package dev.quorate.kv.state;

import dev.quorate.kv.command.KvWrite;
import dev.quorate.kv.keyspace.Cell;
import dev.quorate.kv.type.CallHandler;
import dev.quorate.kv.type.Invocation;
import dev.quorate.listener.request.CommandDefinition;
import dev.quorate.listener.request.CommandFamily;
import dev.quorate.listener.request.CommandGroup;
import dev.quorate.listener.request.CommandSpec;
import dev.quorate.listener.request.RefusedException;
import dev.quorate.listener.request.ReplySize;
import dev.quorate.listener.resp.Reply;
import dev.quorate.types.Bytes;
import dev.quorate.types.ClusterVersion;
import java.util.List;
import java.util.Objects;

/// Executes `DUMP`.
record KeyDump(Invocation call) {
    /// The definition of this command.
    static final List<CommandDefinition<CallHandler<KeyDump>>> COMMANDS =
            List.of(
                    new CommandFamily<CallHandler<KeyDump>>(CommandGroup.GENERIC)
                            .read("dump", 2)
                            .key(1)
                            .reply(ReplySize.MANY_VALUES)
                            .since(ClusterVersion.V4)
                            .doc(
                                    "2.6.0",
                                    "O(N)",
                                    "Returns the value of a key as bytes for RESTORE.")
                            .differs("In a format of Quorate, with at most 31 MiB.")
                            .runs(KeyDump::dump));

    private Reply dump() throws RefusedException {
        Bytes key = call.request().words().get(1);
        Cell cell = call.keys().live(key, call.now());
        if (cell == null) {
            return Reply.NIL;
        }
        DumpedValue.Type type = DumpedValue.Type.of(cell.type().toUtf8());
        List<Bytes> words = type.reading(key);
        CommandSpec reader = Objects.requireNonNull(DataRequests.find(words.getFirst()));
        KvWrite.Step.Ask step =
                (KvWrite.Step.Ask) new DataRequests(Integer.MAX_VALUE).step(reader, words);
        Reply content = new KvQueries(call.keys()).answer(step.query(), call.now(), call.seed());
        return content instanceof Reply.AnyError ? content : DumpedValue.of(type, content).reply();
    }
}
