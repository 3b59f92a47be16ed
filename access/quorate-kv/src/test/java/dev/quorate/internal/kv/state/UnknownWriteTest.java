package dev.quorate.internal.kv.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.api.StateMachineFactory;
import dev.quorate.api.UnknownCommand;
import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.command.OldWrites;
import dev.quorate.internal.kv.command.WriteCodec;
import dev.quorate.internal.kv.type.CallHandler;
import dev.quorate.internal.kv.type.Lists;
import dev.quorate.internal.listener.request.CommandFamily;
import dev.quorate.internal.listener.request.CommandGroup;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.listener.resp.ReplyLimit;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.kv.KvStateMachines;
import dev.quorate.kv.command.DataCall;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.types.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Writes of a newer version.
class UnknownWriteTest {
    private static final Bytes NEWER_FORMAT = Bytes.wrap(new byte[] {4, 1, 0});
    private static final Bytes NEWER_OPCODE = Bytes.wrap(new byte[] {1, 127, 0});

    @Test
    void writeOfANewerVersionStopsTheStateMachine() {
        for (Bytes newer : List.of(NEWER_FORMAT, NEWER_OPCODE)) {
            TestMachine test = new TestMachine();
            assertThatThrownBy(() -> test.raw(newer))
                    .isInstanceOf(UnknownCommand.class)
                    .hasMessageContaining("entry 1")
                    .hasMessageContaining("opcode " + newer.at(1));
        }
    }

    @Test
    void malformedWriteIsAnsweredWithAnError() {
        assertThat(new TestMachine().raw(Bytes.wrap(new byte[] {1, 1, 9})))
                .isInstanceOf(Reply.Failure.class);
    }

    @Test
    void versionOfAWriteIsDetected() {
        try (KvStateMachines machines = KvStateMachines.memory()) {
            Bytes write = WriteCodec.encode(new KvWrite.Persist(Bytes.utf8("k")));
            assertThat(machines.versionOf(write)).isEqualTo(1);
            assertThat(machines.versionOf(NEWER_FORMAT))
                    .isEqualTo(StateMachineFactory.UNKNOWN_VERSION);
            assertThat(machines.versionOf(NEWER_OPCODE))
                    .isEqualTo(StateMachineFactory.UNKNOWN_VERSION);
        }
    }

    private static List<KvWrite> writesOf(String command) {
        DataCall call = new DataCall(0, List.of(Bytes.utf8(command), Bytes.utf8("k")), 100);
        return List.of(
                new KvWrite.Call(call),
                new KvWrite.Transaction(
                        List.of(), List.of(new KvWrite.Step.Change(new KvWrite.Call(call)))),
                new KvWrite.Transaction(
                        List.of(),
                        List.of(
                                TextLog.step("set @a 1"),
                                new KvWrite.Step.Ask(new KvQuery.Call(call)))));
    }

    @Test
    void anUnknownNameIsNeitherProposedNorSkipped() {
        for (KvWrite write : writesOf("later")) {
            for (int version : List.of(ClusterVersion.V3, ClusterVersion.V4)) {
                Bytes encoded = OldWrites.encode(write, version);
                assertThat(DataRequests.versionOf(encoded)).isEqualTo(WriteCodec.UNKNOWN);
                assertThatThrownBy(() -> new TestMachine().raw(encoded))
                        .isInstanceOf(UnknownCommand.class)
                        .hasMessageContaining("later");
            }
        }
    }

    @Test
    void semanticsOfALaterVersionAreNeitherProposedNorApplied() {
        for (String line : List.of("set @a 1", "lpop @l", "lua return 1", "multi get @a")) {
            Bytes later = WriteCodec.encode(TextLog.write(line), ClusterVersion.LATEST + 1);
            assertThat(
                            DataRequests.versionOf(
                                    WriteCodec.encode(TextLog.write(line), ClusterVersion.V4)))
                    .isEqualTo(ClusterVersion.V4);
            assertThat(DataRequests.versionOf(later)).isEqualTo(WriteCodec.UNKNOWN);
            assertThatThrownBy(() -> new TestMachine().raw(later))
                    .isInstanceOf(UnknownCommand.class);
        }
    }

    @Test
    void aNewCommandNeedsTheVersionOfItsDefinition() {
        var later =
                new CommandFamily<CallHandler<Lists>>(CommandGroup.LIST)
                        .write("later", 2)
                        .since(ClusterVersion.V4)
                        .runs(_ -> Reply.OK);
        CommandCatalog catalog = new CommandCatalog().called(List.of(later), Lists::new);

        for (KvWrite write : writesOf("later")) {
            assertThat(catalog.versionOf(WriteCodec.encode(write))).isEqualTo(ClusterVersion.V4);
        }
        assertThat(catalog.find(Bytes.utf8("LATER"), ClusterVersion.V3))
                .as("for older scripts")
                .isNull();
        assertThat(catalog.find(Bytes.utf8("LATER"), ClusterVersion.V4)).isNotNull();
    }

    @Test
    void aQueryCannotWrite() {
        DataCall push = ((KvWrite.Call) TextLog.write("rpush @l a")).call();

        assertThat(new TestMachine().read(new KvQuery.Call(push)))
                .isInstanceOf(Reply.Failure.class);
    }

    @Test
    void aWriteWithAReplyLimitNeedsVersion5() {
        KvWrite write = new KvWrite.GetAndDelete(Bytes.utf8("k"));
        ReplyLimit limit = new ReplyLimit(4_096);
        Bytes encoded = WriteCodec.encode(write, ClusterVersion.V5, limit);

        assertThat(encoded.toByteArray()).containsExactly(3, 5, 0, 0, 16, 0, 6, 0, 0, 0, 1, 'k');
        assertThat(DataRequests.versionOf(encoded)).isEqualTo(ClusterVersion.V5);
        assertThat(WriteCodec.decode(encoded)).isEqualTo(write);
        assertThat(DataRequests.versionOf(WriteCodec.encode(write, ClusterVersion.V4, limit)))
                .isEqualTo(WriteCodec.UNKNOWN);
    }
}
