package dev.quorate.internal.kv.handler;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.kv.KvServer;
import dev.quorate.internal.kv.server.Client;
import dev.quorate.internal.kv.server.FakeCluster;
import dev.quorate.internal.kv.server.RedisServer;
import dev.quorate.internal.listener.client.ListenerOptions;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Compares the rules for users with those of a Redis server.
@Tag("full")
class RulesComparisonTest {
    private static final String[] COMMANDS = {
        "ACL SETUSER a on nopass ~app:* +@all -flushall (+get ~cache:*) (%R~ro:* +@read &news"
                + " -get)",
        "ACL GETUSER a",
        "ACL SETUSER a (on +get)",
        "ACL SETUSER a (+get",
        "ACL SETUSER a ~b (+get ~a",
        "ACL SETUSER a +get)",
        "ACL SETUSER a ()",
        "ACL SETUSER a ( +set )",
        "ACL SETUSER a (+get (~x))",
        "ACL SETUSER a (+nope)",
        "ACL SETUSER a (+config|nope)",
        "ACL SETUSER a (clearselectors)",
        "ACL GETUSER a",
        "ACL SETUSER a clearselectors",
        "ACL GETUSER a",
        "ACL SETUSER a +config|nope",
        "ACL SETUSER a -client|nope",
        "ACL SETUSER a +get|",
        "ACL SETUSER a +nope|get",
        "ACL SETUSER a -select|0",
        "ACL SETUSER a +config|get|x",
        "ACL SETUSER a -nope",
        "ACL SETUSER a +@nope",
        "ACL SETUSER a %X~a",
        "ACL SETUSER a %RR~a",
        "ACL SETUSER a %~a",
        "ACL SETUSER a %wr~q %r~z %W~x %RW~y",
        "ACL GETUSER a",
        "ACL SETUSER a resetkeys -@all +config|get",
        "ACL GETUSER a",
        // Redis lists several commands in any order
        "ACL SETUSER a +select|0 +client -client|kill",
        "ACL DRYRUN a client id",
        "ACL DRYRUN a client kill 127.0.0.1:1",
        "ACL DRYRUN a config set port 1",
        "ACL DRYRUN a select 0",
        "ACL DRYRUN a config get port",
        "ACL SETUSER b on nopass ~a:* (+set ~b:*) +get (+publish &news)",
        "ACL DRYRUN b get a:1",
        "ACL DRYRUN b set b:1 x",
        "ACL DRYRUN b publish news x",
        "ACL DRYRUN b hget b:1 x",
        "ACL SETUSER c on >\u00ff\u00fe\u0080 ~\u00ff* &\u00fe* +@all -@keyspace (+del ~\u0080)",
        "ACL SETUSER c <typo",
        "ACL SETUSER c !" + "0".repeat(64),
        "ACL SETUSER c !short",
        "AUTH c \u0081\u0082\u0083",
        "AUTH c \u00ff\u00fe\u0080",
        "FLUSHALL",
        "GET \u00ffa",
        "GET \u00fea",
        "GET \u00ef\u00bf\u00bda",
        "DEL \u0080",
        "DEL \u0081",
        "PSUBSCRIBE \u00ff*",
        "PUBLISH \u00fea x",
        "EVAL return(redis.call('incr',KEYS[1])) 1 \u00ffa",
        "ACL SETUSER c +@all <\u00ff\u00fe\u0080",
        "ACL GETUSER c",
        "ACL SETUSER d on nopass allkeys ~a*",
        "ACL SETUSER d on nopass allchannels &a*",
        "ACL SETUSER d (allkeys %R~a*)",
        "ACL SETUSER d allkeys ~* resetkeys",
        "ACL SETUSER d on nopass %R~{t}r %W~{t}w ~{t}b +@all -shutdown -monitor -function|flush",
        "AUTH d x",
        "COPY {t}r {t}w",
        "COPY {t}w {t}b",
        "COPY {t}b {t}r",
        "SUNIONSTORE {t}w {t}r {t}b",
        "SUNIONSTORE {t}r {t}b",
        "SINTERSTORE {t}b {t}w",
        "ZUNIONSTORE {t}w 1 {t}r",
        "ZUNIONSTORE {t}r 1 {t}b",
        "ZRANGESTORE {t}w {t}r 0 1",
        "BITOP OR {t}w {t}r",
        "SORT {t}r",
        "SORT {t}r STORE {t}w",
        "SORT {t}b STORE {t}r",
        "RPOPLPUSH {t}b {t}w",
        "RPOPLPUSH {t}r {t}w",
        "SMOVE {t}w {t}b m",
        "RENAME {t}b {t}w",
        "PFMERGE {t}w {t}r",
        "PFMERGE {t}b {t}r",
        "AUTH b x",
        "SET a:1 x",
        "SET b:1 x",
        "GET a:1",
        "GET b:1",
        "DEL b:1",
        "PUBLISH other x",
        "PUBLISH news x",
    };

    @Test
    void rulesHaveTheSameMeaning(@TempDir Path directory) throws Exception {
        try (FakeCluster cluster = new FakeCluster();
                KvServer server = KvServer.start(cluster, ListenerOptions.at("127.0.0.1", 0));
                RedisServer redis = RedisServer.start(directory);
                Client here = new Client(server.address());
                Client there = new Client(redis.address())) {
            for (String command : COMMANDS) {
                assertThat(here.call(command)).as(command).isEqualTo(there.call(command));
            }
        }
    }

    @Test
    void categoriesHaveTheSameCommands(@TempDir Path directory) throws Exception {
        try (FakeCluster cluster = new FakeCluster();
                KvServer server = KvServer.start(cluster, ListenerOptions.at("127.0.0.1", 0));
                RedisServer redis = RedisServer.start(directory);
                Client here = new Client(server.address());
                Client there = new Client(redis.address())) {
            Set<String> common = commands(here);
            common.retainAll(commands(there));
            // rules apply to subcommands, and HELP is not implemented
            common.removeIf(name -> name.endsWith("|help"));
            StoreTable.ALL.all().stream()
                    .filter(spec -> !spec.access().subcommands().isEmpty())
                    .forEach(spec -> common.remove(spec.name()));
            assertThat(common).hasSizeGreaterThan(250);
            for (String category : names(there, "ACL CAT")) {
                Set<String> ours = names(here, "ACL CAT " + category);
                Set<String> theirs = names(there, "ACL CAT " + category);
                ours.retainAll(common);
                theirs.retainAll(common);
                assertThat(ours).as(category).containsExactlyElementsOf(theirs);
            }
        }
    }

    private static Set<String> commands(Client client) throws IOException {
        Set<String> all = names(client, "ACL CAT fast");
        all.addAll(names(client, "ACL CAT slow"));
        return all;
    }

    private static Set<String> names(Client client, String command) throws IOException {
        String list = client.call(command);
        return new TreeSet<>(List.of(list.substring(1, list.length() - 1).split(", ", -1)));
    }

    @Test
    void rightsAreCheckedAgainAtExec(@TempDir Path directory) throws Exception {
        try (FakeCluster cluster = new FakeCluster();
                KvServer server = KvServer.start(cluster, ListenerOptions.at("127.0.0.1", 0));
                RedisServer redis = RedisServer.start(directory)) {
            for (String rule :
                    List.of("-set", "resetkeys ~{t}b", "resetchannels", "-@all +exec", "-get")) {
                assertThat(execAfter(rule, server.address()))
                        .as(rule)
                        .isEqualTo(execAfter(rule, redis.address()));
            }
        }
    }

    private static String execAfter(String rule, InetSocketAddress address) throws IOException {
        try (Client admin = new Client(address);
                Client client = new Client(address)) {
            admin.call("ACL SETUSER u reset on nopass ~* &* +@all");
            for (String command :
                    List.of(
                            "AUTH u x",
                            "DEL {t}a",
                            "MULTI",
                            "SET {t}a 1",
                            "INCR {t}b",
                            "PUBLISH news x",
                            "EVAL return(type(redis.pcall('get',KEYS[1]))) 1 {t}b")) {
                client.call(command);
            }
            admin.call("ACL SETUSER u " + rule);
            return client.call("EXEC") + admin.call("GET {t}a");
        }
    }
}
