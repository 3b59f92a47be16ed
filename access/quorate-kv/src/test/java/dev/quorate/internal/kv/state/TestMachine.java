package dev.quorate.internal.kv.state;

import dev.quorate.api.NotYet;
import dev.quorate.api.StateMachine;
import dev.quorate.api.StateMachine.Command;
import dev.quorate.api.StateMachine.QueryContext;
import dev.quorate.internal.backup.ArchiveTick;
import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.command.OldWrites;
import dev.quorate.internal.kv.command.ReplyCodec;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.read.RecordedQuery;
import dev.quorate.internal.rows.engine.Engine;
import dev.quorate.internal.rows.engine.EngineReference;
import dev.quorate.internal.rows.engine.MemoryEngine;
import dev.quorate.internal.service.ChangeReport;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.kv.command.QueryCodec;
import dev.quorate.service.Change;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.MalformedBytes;
import dev.quorate.types.NodeId;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// A state machine to which tests apply single entries, at log times that they choose.
public final class TestMachine {
    /// The command with which a machine begins to record changes for an archive.
    static final Bytes RECORD = new ArchiveTick(0, 1 << 26).encode();

    final Engine engine;
    public final KvStateMachine machine;
    private int version = ClusterVersion.LATEST;
    private long index;
    private long stampMicros = 1_000_000;

    public TestMachine() {
        this(new MemoryEngine());
    }

    TestMachine(Engine engine) {
        this.engine = engine;
        this.machine = machine(engine, 1);
        this.index = machine.durableApplied();
    }

    /// A state machine in an engine that the test closes.
    static KvStateMachine machine(Engine engine, long group) {
        return new KvStateMachine(EngineReference.first(engine), new GroupId(group), null);
    }

    public Reply write(KvWrite write) {
        return raw(OldWrites.encode(write, version));
    }

    Reply raw(Bytes command) {
        Bytes result = machine.apply(List.of(next(command))).getFirst();
        return decode(result);
    }

    public void tick() {
        machine.apply(List.of(next(Bytes.EMPTY)));
    }

    public Command next(Bytes command) {
        return new Command(++index, ++stampMicros, command);
    }

    /// Sets the cluster version of the following writes.
    public TestMachine inVersion(int clusterVersion) {
        version = clusterVersion;
        return this;
    }

    /// Sets the time of the next entry.
    public TestMachine at(long nextStampMicros) {
        stampMicros = nextStampMicros - 1;
        return this;
    }

    public Reply read(KvQuery query) {
        return read(query, stampMicros);
    }

    Reply read(KvQuery query, long nowMicros) {
        return decode(
                machine.query(
                        QueryCodec.encode(query),
                        new QueryContext(index, stampMicros, nowMicros, Long.MAX_VALUE)));
    }

    /// The changes, events or messages that a query asks for.
    List<Change> changes(KvQuery query) {
        try {
            Bytes report =
                    machine.query(
                            QueryCodec.encode(query),
                            new QueryContext(index, stampMicros, stampMicros, Long.MAX_VALUE));
            return ((ChangeReport.Changes) ChangeReport.decode(report)).changes();
        } catch (NotYet _) {
            return List.of();
        }
    }

    public Map<String, String> rows() {
        return rows(machine, engine);
    }

    /// The rows of a machine, also those that it has not passed to its engine yet.
    static Map<String, String> rows(KvStateMachine machine, Engine engine) {
        machine.checkpoint().close();
        Map<String, String> rows = new TreeMap<>();
        engine.scan(
                Bytes.wrap(new byte[8]),
                Bytes.wrap(new byte[] {-1}),
                (key, value) -> {
                    rows.put(hex(key), hex(value));
                    return true;
                });
        return rows;
    }

    private static String hex(Bytes bytes) {
        return HexFormat.of().formatHex(bytes.toByteArray());
    }

    private static Reply decode(Bytes reply) {
        try {
            return ReplyCodec.decode(reply);
        } catch (MalformedBytes e) {
            throw new AssertionError(e);
        }
    }

    /// Begins to record changes for an archive.
    public void record() {
        machine.apply(List.of(next(RECORD)));
    }

    /// All that was recorded.
    public RecordedQuery.Page recorded() {
        RecordedQuery query = new RecordedQuery(new NodeId(1), 0, 0, 0, 1 << 30);
        return RecordedQuery.Page.decode(
                machine.query(
                        query.encode(), new StateMachine.QueryContext(1, 1, 1, Long.MAX_VALUE)));
    }
}
