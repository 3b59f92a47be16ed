package dev.quorate.internal.kv.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.api.UnknownCommand;
import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.command.NamedScripts;
import dev.quorate.internal.kv.command.ReplyCodec;
import dev.quorate.internal.kv.command.WriteCodec;
import dev.quorate.internal.kv.olddata.ScriptReplay;
import dev.quorate.internal.kv.script.CompiledScript;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.kv.command.ScriptCall;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Entries that name scripts by their digest, and entries of the former Lua engine.
class StoredScriptsTest {
    private static final Bytes KEY = Bytes.utf8("a");
    private static final int SLOT = KeySlot.of(KEY.toByteArray());
    private static final String INCREMENT = " return redis.call('incr', KEYS[1])";

    private final TestMachine test = new TestMachine().inVersion(ClusterVersion.V4);

    private static KvWrite kept(String text) {
        CompiledScript script = CompiledScript.of(Bytes.utf8(text));
        return new KvWrite.RunScript(
                new ScriptCall(
                        SLOT,
                        script.text(),
                        List.of(KEY),
                        List.of(),
                        1_000,
                        Bytes.EMPTY,
                        0,
                        ScriptCall.ScriptMode.KEEP,
                        script.digest()));
    }

    private static KvWrite former(String text) {
        return new KvWrite.RunScript(
                new ScriptCall(
                        SLOT, Bytes.utf8(text), List.of(KEY), List.of(), 1_000, Bytes.EMPTY));
    }

    @Test
    void aNamedScriptRunsFromItsRowWithTheSameSteps() {
        KvWrite write = kept("--" + "x".repeat(66_000) + "\n" + INCREMENT);
        KvWrite named = NamedScripts.withoutTexts(write);
        assertThat(WriteCodec.encode(named, ClusterVersion.V4).length()).isLessThan(100);
        assertThat(test.write(named)).isEqualTo(NamedScripts.MISSING);
        assertThat(test.write(write)).isEqualTo(new Reply.Int(1));
        assertThat(test.write(named)).isEqualTo(new Reply.Int(2));
        long left = test.machine.stepsLeft();

        CompiledScript.forgetAll();

        assertThat(test.write(named)).isEqualTo(new Reply.Int(3));
        assertThat(test.machine.stepsLeft()).isEqualTo(left);
    }

    @Test
    void aBatchThatNamesAMissingScriptExecutesNothing() {
        KvWrite batch =
                new KvWrite.Batch(
                        List.of(new KvWrite.Increment(KEY, 10), kept(INCREMENT), kept(INCREMENT)));

        assertThat(test.write(NamedScripts.withoutTexts(batch))).isEqualTo(NamedScripts.MISSING);

        Reply.Sequence replies = (Reply.Sequence) test.write(NamedScripts.withTextsOnce(batch));
        assertThat(replies.items().getLast())
                .isEqualTo(new Reply.Bulk(ReplyCodec.encode(new Reply.Int(12))));
    }

    @Test
    void theOldestScriptMakesWayForNewOnes() {
        String comment = " --" + "x".repeat(ScriptCall.KEPT_BYTES_MAX / 3);
        for (int i = 1; i <= 3; i++) {
            test.write(kept("return " + i + comment));
        }

        assertThat(test.write(NamedScripts.withoutTexts(kept("return 1" + comment))))
                .isEqualTo(NamedScripts.MISSING);
        assertThat(test.write(NamedScripts.withoutTexts(kept("return 2" + comment))))
                .isEqualTo(new Reply.Int(2));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "for i = 1, 1e6 do end",
                "local address = tostring({})",
                "for key in pairs({[{}] = 1, [{}] = 2}) do end",
                "local used = collectgarbage('count')",
                "local rounded = math.exp(1)"
            })
    void anOldEntryWhoseWriteIsInDoubtStopsTheReplica(String start) {
        assertThat(test.write(former(start + INCREMENT))).isEqualTo(new Reply.Int(1));

        test.inVersion(ClusterVersion.V3);

        assertThatThrownBy(() -> test.write(former(start + INCREMENT)))
                .isInstanceOf(UnknownCommand.class)
                .hasMessageContaining(ScriptReplay.INEXACT);
    }

    @Test
    void anOldScriptNeedsBothRightsForTheSourceOfACopy() {
        KvWrite copy =
                TextLog.write("as +@all %R~{t}a ~{t}b lua return redis.call('copy', '@a', '@b')");

        assertThat(test.write(copy)).isEqualTo(new Reply.Int(0));
        assertThat(test.inVersion(ClusterVersion.V3).write(copy).toString()).contains("NOPERM");
    }

    @Test
    void theOperatorLetsAnOldEntryPass() {
        test.inVersion(ClusterVersion.V3);
        System.setProperty(ScriptReplay.INEXACT, "true");
        try {
            assertThat(test.write(former("local rounded = math.exp(1)" + INCREMENT)))
                    .isEqualTo(new Reply.Int(1));
        } finally {
            System.clearProperty(ScriptReplay.INEXACT);
        }
    }

    @Test
    void anOldTransactionStopsAtAWriteAfterALongScript() {
        KvWrite transaction =
                new KvWrite.Transaction(
                        List.of(),
                        List.of(
                                new KvWrite.Step.Change(former("for i = 1, 1e6 do end")),
                                new KvWrite.Step.Change(new KvWrite.Increment(KEY, 1))));

        assertThatThrownBy(() -> test.inVersion(ClusterVersion.V3).write(transaction))
                .isInstanceOf(UnknownCommand.class);
    }
}
