package dev.quorate.internal.kv.handler;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.kv.KvServer;
import dev.quorate.internal.kv.script.CompiledScript;
import dev.quorate.internal.kv.server.Client;
import dev.quorate.internal.kv.server.FakeCluster;
import dev.quorate.internal.listener.client.ListenerOptions;
import dev.quorate.internal.listener.topology.ListenerRole;
import dev.quorate.types.Bytes;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Scripts have the replies of Redis. All run with the key `{t}a` and the argument `5`.
class ScriptingCommandsTest {
    private static final String AT = " script: on @user_script:1.";

    private static final String LONG_SCRIPT =
            "return redis.call('INCR', KEYS[1]) --" + "x".repeat(200);

    private static final String[][] SCRIPTS = {
        {"return 1.9", ":1"},
        {"return {KEYS[1], ARGV[1], #KEYS, #ARGV}", "[{t}a, 5, :1, :1]"},
        {"return {1, {2, 'x'}, nil, 3}", "[:1, [:2, x]]"},
        {"return true", ":1"},
        {"return {{double = 1.5}, {map = {a = 1}}, {set = {b = true}}}", "[1.5, [a, :1], [b]]"},
        {"#!lua flags=allow-oom,allow-stale\nreturn redis.call('INCR', KEYS[1])", ":1"},
        {
            "#!lua flags=no-writes\nreturn redis.pcall('INCR', KEYS[1])",
            "-ERR Write commands are not allowed from read-only scripts."
        },
        {"#!lua flags=fast\nreturn 1", "-ERR Unexpected flag in script shebang: fast"},
        {"#!perl\nreturn 1", "-ERR Unexpected engine in script shebang: #!perl"},
        {
            "redis.setresp(3) redis.call('HSET', KEYS[1], 'a', 'b') return redis.call('HGETALL',"
                    + " KEYS[1]).map.a",
            "b"
        },
        {
            "redis.setresp(3) redis.call('ZADD', KEYS[1], 2, 'm') return redis.call('ZSCORE',"
                    + " KEYS[1], 'm').double",
            ":2"
        },
        {"redis.setresp(3) return redis.call('GET', KEYS[1]) == nil", ":1"},
        {"return redis.acl_check_cmd('SET', KEYS[1], 1)", ":1"},
        {
            "return redis.acl_check_cmd('NOPE')",
            "-ERR Invalid command passed to redis.acl_check_cmd()" + AT
        },
        {"return {{{{{{{{{{1}}}}}}}}}}", "[[[[[[[[[[:1]]]]]]]]]]"},
        {"return false", "(nil)"},
        {"return redis.call('SET', KEYS[1], ARGV[1])", "+OK"},
        {"redis.call('SET', KEYS[1], 'a\\0b') return #redis.call('GET', KEYS[1])", ":3"},
        {"return redis.call('GET', KEYS[1])", "(nil)"},
        {"return redis.call('GET', KEYS[1]) == false", ":1"},
        {"redis.call('SET', KEYS[1], 3.5) return redis.call('GET', KEYS[1])", "3.5"},
        {"redis.call('SET', KEYS[1], 1e15) return redis.call('GET', KEYS[1])", "1000000000000000"},
        {
            "redis.call('HSET', KEYS[1], 'a', 1, 'b', 2) redis.call('HDEL', KEYS[1], 'a')"
                    + " redis.call('HSET', KEYS[1], 'c', 3) return redis.call('HGETALL', KEYS[1])",
            "[b, 2, c, 3]"
        },
        {"return redis.status_reply('FINE')", "+FINE"},
        {"return redis.error_reply('MY error')", "-MY error"},
        {"return redis.error_reply('short')", "-ERR short"},
        {
            "return redis.pcall('INCR', KEYS[1], 1).err",
            "ERR Wrong number of args calling Redis" + " command from script"
        },
        {
            "return redis.call('NOPE')",
            "-ERR Unknown Redis command called from script, or one that"
                    + " is not allowed there"
                    + AT
        },
        {
            "return redis.call('SELECT', 1)",
            "-ERR Unknown Redis command called from script, or one"
                    + " that is not allowed there"
                    + AT
        },
        {
            "return redis.call('GET', 'elsewhere')",
            "-ERR Script attempted to access a key outside of"
                    + " the slot of its KEYS; put the common part of their names in braces"
        },
        {"return redis.call('GET', '{t}b')", "(nil)"},
        {
            "return redis.call('KEYS', '*')",
            "-ERR a script cannot call 'keys', which would lock all groups: send it from the"
                    + " client, and pass the keys to the script"
                    + AT
        },
        {
            "return redis.call()",
            "-ERR Please specify at least one argument for this redis.call()" + " call" + AT
        },
        {
            "return redis.call('GET', {})",
            "-ERR Lua redis lib command arguments must be strings or" + " integers" + AT
        },
        {"return redis.sha1hex('')", "da39a3ee5e6b4b0d3255bfef95601890afd80709"},
        {"return cjson.encode({1, {a = 'x'}})", "[1,{\"a\":\"x\"}]"},
        {"return cjson.decode('{\"a\": [1, 2]}').a", "[:1, :2]"},
        {"return cmsgpack.unpack(cmsgpack.pack({1, 'x'}))", "[:1, x]"},
        {"return struct.unpack('>I2', struct.pack('>I2', 513))", ":513"},
        {"return bit.band(7, 5)", ":5"},
        {"math.randomseed(0) return {math.random(1000), math.random(1000)}", "[:171, :750]"},
        {"return #redis.call('TIME')", ":2"},
        {"return tostring(0/0)", "-nan"},
        {"x = 1", "-ERR user_script:1: Attempt to modify a readonly table" + AT},
        {"string.rep = nil", "-ERR user_script:1: Attempt to modify a readonly table" + AT},
        {
            "return y",
            "-ERR user_script:1: Script attempted to access nonexistent global variable"
                    + " 'y'"
                    + AT
        },
        {
            "return os",
            "-ERR user_script:1: Script attempted to access nonexistent global variable"
                    + " 'os'"
                    + AT
        },
        {
            "return loadfile",
            "-ERR user_script:1: Script attempted to access nonexistent global"
                    + " variable 'loadfile'"
                    + AT
        },
        {
            "return (",
            "-ERR Error compiling script (new function): user_script:1: unexpected symbol"
                    + " near '<eof>'"
        },
        {"return pcall(error, 'x')", "(nil)"},
        {"error({err = 'MINE'})", "-MINE" + AT},
        {"while true do end", "-ERR script stopped: it has taken too many steps"},
        {
            "while true do pcall(function() while true do end end) end",
            "-ERR script stopped: it has" + " taken too many steps"
        },
        {"local t = {} for i = 1, 1e9 do t[i] = i end", "-ERR not enough memory"},
        {"local s = ('a'):rep(2e7) return {s, s}", "-ERR reply exceeds 33554432 bytes"},
        {
            "return ('a'):rep(300):find(('a?'):rep(300) .. ('a'):rep(300))",
            "-ERR user_script:1:" + " pattern too complex" + AT
        },
        {
            "return ('a'):rep(40):find(('a-'):rep(30) .. 'b')",
            "-ERR script stopped: it has taken too" + " many steps"
        },
    };

    @TestFactory
    Stream<DynamicTest> scriptsHaveTheRepliesOfRedis() {
        return Stream.of(SCRIPTS)
                .map(line -> DynamicTest.dynamicTest(line[0], () -> check(line[0], line[1])));
    }

    private static void check(String script, String reply) throws Exception {
        try (FakeCluster cluster = new FakeCluster();
                KvServer server = KvServer.start(cluster, ListenerOptions.at("127.0.0.1", 0));
                Client client = new Client(server.address())) {
            assertThat(client.callWith("EVAL", script, "1", "{t}a", "5")).isEqualTo(reply);
            // nothing of a script remains for the next one
            assertThat(client.callWith("EVAL", "return {cjson.encode(1 / 3)}", "0"))
                    .isEqualTo("[0.33333333333333]");
        }
    }

    @Test
    void knownScriptsRunByTheirName() throws Exception {
        try (FakeCluster cluster = new FakeCluster();
                KvServer server = KvServer.start(cluster, ListenerOptions.at("127.0.0.1", 0));
                Client client = new Client(server.address())) {
            String script = "return redis.call('INCRBY', KEYS[1], ARGV[1])";
            String unknown = "-NOSCRIPT No matching script. Please use EVAL.";
            String name = "7db3fc7d0bd3bbbf1ed0b8e0b3e7e1d6a2a8c4d1";
            assertThat(client.callWith("EVALSHA", name, "1", "a", "2")).isEqualTo(unknown);

            name = client.callWith("SCRIPT", "LOAD", script);

            assertThat(client.callWith("EVALSHA", name, "1", "a", "2")).isEqualTo(":2");
            assertThat(client.callWith("SCRIPT", "EXISTS", name, "x")).isEqualTo("[:1, :0]");
            assertThat(client.callWith("EVALSHA_RO", name, "1", "a", "2"))
                    .isEqualTo("-ERR Write commands are not allowed from read-only scripts." + AT);
            assertThat(client.callWith("EVAL_RO", "return redis.call('GET', KEYS[1])", "1", "a"))
                    .isEqualTo("2");
            assertThat(client.call("SCRIPT FLUSH")).isEqualTo("+OK");
            assertThat(client.callWith("EVALSHA", name, "1", "a", "2")).isEqualTo(unknown);
            assertThat(client.callWith("EVAL", script, "9", "a", "2"))
                    .isEqualTo("-ERR Number of keys can't be greater than number of args");
        }
    }

    @Test
    void aScriptThatOneNodeHasLoadedRunsOnAnother() throws Exception {
        try (FakeCluster cluster = new FakeCluster();
                KvServer first = KvServer.start(cluster, plain());
                KvServer second = KvServer.start(cluster, plain());
                Client loader = new Client(first.address());
                Client caller = new Client(second.address())) {
            String name = loader.callWith("SCRIPT", "LOAD", LONG_SCRIPT);
            String other = loader.callWith("SCRIPT", "LOAD", "return redis.call('INCR', ARGV[1])");
            String third = loader.callWith("SCRIPT", "LOAD", "return 3");

            assertThat(caller.callWith("EVALSHA", name, "1", "a")).isEqualTo(":1");
            assertThat(caller.callWith("EVALSHA", other, "1", "b", "a")).isEqualTo(":2");
            assertThat(caller.callWith("SCRIPT", "EXISTS", third, "x")).isEqualTo("[:1, :0]");

            String fourth = loader.callWith("SCRIPT", "LOAD", "return redis.call('INCR', 'a')");
            caller.raw(
                    Client.encode("MULTI")
                            + Client.encode("EVALSHA", fourth, "0")
                            + Client.encode("EVALSHA", "x", "0")
                            + Client.encode("GET", "a")
                            + Client.encode("EXEC"));
            assertThat(List.of(caller.read(), caller.read(), caller.read(), caller.read()))
                    .containsExactly("+OK", "+QUEUED", "+QUEUED", "+QUEUED");
            assertThat(caller.read())
                    .isEqualTo("[:3, -NOSCRIPT No matching script. Please use EVAL., 3]");

            assertThat(loader.call("SCRIPT FLUSH")).isEqualTo("+OK");

            assertThat(caller.callWith("SCRIPT", "EXISTS", name)).isEqualTo("[:0]");
            assertThat(caller.callWith("EVALSHA", name, "1", "a")).startsWith("-NOSCRIPT");
        }
    }

    @Test
    void onlyTheFirstCallInAVShardNeedsASecondEntry() throws Exception {
        try (FakeCluster cluster = new FakeCluster();
                KvServer server = KvServer.start(cluster, ListenerOptions.at("127.0.0.1", 0));
                Client client = new Client(server.address())) {
            String name = client.callWith("SCRIPT", "LOAD", LONG_SCRIPT);
            int before = cluster.submitted();

            for (int i = 1; i <= 3; i++) {
                assertThat(client.callWith("EVALSHA", name, "1", "a")).isEqualTo(":" + i);
            }

            assertThat(cluster.submitted() - before).isEqualTo(4);
        }
    }

    @Test
    void loadingReportsCompileErrorsAndCallsHaveTheirOwnSeeds() throws Exception {
        try (FakeCluster cluster = new FakeCluster();
                KvServer server = KvServer.start(cluster, ListenerOptions.at("127.0.0.1", 0));
                Client client = new Client(server.address())) {
            assertThat(client.callWith("SCRIPT", "LOAD", "return ("))
                    .startsWith("-ERR Error compiling script");
            assertThat(client.callWith("EVAL", "return math.random(1e9)", "1", "a"))
                    .isNotEqualTo(client.callWith("EVAL", "return math.random(1e9)", "1", "a"));
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "return redis.call('publish', 'c', 'm')|true",
                "local n = rcall ( \"SPUBLISH\", KEYS[1], 1)|true",
                "if redis.call('publish', 'c', 'm') > 0 then return 1 end|true",
                "redis.call('publish', 'c', 'm') return 1|false",
                "if x then redis.call('publish', 'c', 'm') end|false",
                "local n = error redis.call('publish', 'c', 'm')|false"
            })
    void onlyAScriptThatUsesTheResultOfPublishNeedsATransaction(String script, boolean isNeeded) {
        assertThat(CompiledScript.of(Bytes.utf8(script)).usesReceivers()).isEqualTo(isNeeded);
    }

    private static ListenerOptions plain() {
        return ListenerOptions.of(new ListenerOptions.Listener(ListenerRole.PLAIN, "127.0.0.1", 0));
    }

    @Test
    void scriptsRunInTransactions() throws Exception {
        try (FakeCluster cluster = new FakeCluster();
                KvServer server = KvServer.start(cluster, ListenerOptions.at("127.0.0.1", 0));
                Client client = new Client(server.address())) {
            client.call("MULTI");
            client.call("SET a 1");
            assertThat(client.callWith("EVAL", "return redis.call('INCR', KEYS[1])", "1", "a"))
                    .isEqualTo("+QUEUED");
            assertThat(client.call("EXEC")).isEqualTo("[+OK, :2]");
        }
    }
}
