package dev.quorate.internal.kv.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.command.KvWrite.Step;
import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.kv.command.ScriptCall;
import dev.quorate.types.Bytes;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class GrowingWritesTest {
    @Test
    void removalsDoNotGrow() throws RefusedException {
        for (String command :
                List.of(
                        "del k",
                        "unlink k",
                        "expire k 1",
                        "getdel k",
                        "hdel k f",
                        "lpop k",
                        "ltrim k 0 1",
                        "spop k",
                        "srem k m",
                        "zpopmin k",
                        "zremrangebyrank k 0 1",
                        "xtrim k maxlen 0",
                        "xack k g 1-1",
                        "xgroup DESTROY k g",
                        "rename {k}a {k}b",
                        "get k")) {
            assertThat(GrowingWrites.includes(step(command))).as(command).isFalse();
        }
    }

    @Test
    void whatRedisRefusesWithoutMemoryGrows() throws RefusedException {
        for (String command :
                List.of(
                        "set k v",
                        "incr k",
                        "append k v",
                        "mset k v",
                        "hset k f v",
                        "lpush k v",
                        "sadd k m",
                        "zadd k 1 m",
                        "xadd k * f v",
                        "xgroup create k g $",
                        "copy {k}a {k}b",
                        "setbit k 1 1")) {
            assertThat(GrowingWrites.includes(step(command))).as(command).isTrue();
        }
    }

    @Test
    void aTransactionGrowsIfOneOfItsCommandsDoes() throws RefusedException {
        assertThat(grows(new KvWrite.Transaction(List.of(), List.of(step("del k"), step("get k")))))
                .isFalse();
        assertThat(
                        grows(
                                new KvWrite.Transaction(
                                        List.of(), List.of(step("del k"), step("incr k")))))
                .isTrue();
    }

    @Test
    void aScriptGrowsUnlessItsHeaderSaysOtherwise() {
        assertThat(grows(script("return 1"))).isTrue();
        assertThat(grows(script("#!lua\nreturn 'flags=allow-oom'"))).isTrue();
        assertThat(grows(script("#!lua flags=allow-stale,allow-oom\nreturn 1"))).isFalse();
        assertThat(grows(script("#!lua flags=no-writes\nreturn 1"))).isFalse();
    }

    @Test
    void otherEntriesDoNotGrow() {
        assertThat(GrowingWrites.includes(Bytes.EMPTY)).isFalse();
        assertThat(GrowingWrites.includes(Bytes.utf8("no write"))).isFalse();
    }

    private static boolean grows(KvWrite write) {
        return GrowingWrites.includes(new Step.Change(write));
    }

    private static KvWrite script(String text) {
        return new KvWrite.RunScript(
                new ScriptCall(0, Bytes.utf8(text), List.of(), List.of(), 100, Bytes.EMPTY));
    }

    private static Step step(String command) throws RefusedException {
        List<Bytes> words = Stream.of(command.split(" ")).map(Bytes::utf8).toList();
        return new DataRequests(100)
                .step(Objects.requireNonNull(DataRequests.find(words.getFirst())), words);
    }
}
