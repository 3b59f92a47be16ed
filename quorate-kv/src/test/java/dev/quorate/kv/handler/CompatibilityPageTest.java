package dev.quorate.kv.handler;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.kv.request.CommandSpec;
import dev.quorate.types.Limits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// Compares `docs/redis-compatibility.md` with the command table. `-Ddocs.rewrite` updates the
/// page.
class CompatibilityPageTest {
    private static final Path PAGE = Path.of("..", "docs", "redis-compatibility.md");

    @Test
    void thePageSaysWhatTheTableSays() throws IOException {
        if (System.getProperty("docs.rewrite") != null) {
            Files.createDirectories(PAGE.getParent());
            Files.writeString(PAGE, page());
        }
        assertThat(PAGE)
                .as("out of date: run the tests of quorate-kv once with -Ddocs.rewrite")
                .hasContent(page());
    }

    private static String page() {
        StringBuilder page = new StringBuilder(INTRODUCTION).append(limits());
        TreeMap<String, List<CommandSpec>> groups =
                CommandTable.ALL.all().stream()
                        .sorted(Comparator.comparing(CommandSpec::name))
                        .collect(
                                Collectors.groupingBy(
                                        spec -> spec.group().text(),
                                        TreeMap::new,
                                        Collectors.toList()));
        groups.forEach((group, specs) -> {
            page.append("\n### ").append(group).append("\n\n");
            page.append("| command | what it does | different here |\n|---|---|---|\n");
            for (CommandSpec spec : specs) {
                page.append("| `").append(spec.name().toUpperCase(Locale.ROOT));
                page.append("` | ").append(spec.doc().summary()).append(" | ");
                page.append(spec.doc().difference()).append(" |\n");
            }
        });
        return page.toString();
    }

    private static String limits() {
        return """
        ## Limits

        | what | at most |
        |---|---|
        | key | %s |
        | value; an entry of a stream | %s |
        | channel, or pattern of channels | 1 KiB |
        | arguments of a request together | %s |
        | arguments of a request | %,d |
        | answer to `MGET` | %s |
        | answer to a script | 1 MiB |
        | memory of a script | 32 MiB |
        | work of a write, a transaction or a script | 10,000,000 steps |
        | size of what a transaction or script writes | %s |
        | collections that a transaction or script creates | 1,024; sorted sets count twice |

        A step is about 0.1 microseconds. A loop in a script counts 5 or more each time, starting a
        script 1,000, an element that a command visits 2, and one that it finds by its name or
        writes 10.

        When one of these limits, or one in the list of commands, ends a command, script or
        transaction, none of its writes, messages and keyspace events remain. `redis.pcall` does
        not catch that, and `EXEC` replies with a single `EXECABORT` error. `SPOP`, `ZPOPMIN`,
        `SRANDMEMBER` and their relatives handle their whole count or fail. Only commands that a
        client continues with a cursor or an ID (the scans, `XREAD`, `XREADGROUP`, `XAUTOCLAIM`)
        may return less than `COUNT`. Until an upgrade has reached cluster version 4, earlier
        writes remain, and counts end at 100,000.

        Requests and answers of all clients take at most a quarter of the heap. Beyond that, the
        node stops reading from clients until there is room, and disconnects a client that
        neither reads its answers nor completes its request for 5 seconds.

        ## Commands
        """
                .formatted(
                        size(Limits.KEY_BYTES_MAX),
                        size(Limits.VALUE_BYTES_MAX),
                        size(Limits.REQUEST_BYTES_MAX),
                        Limits.REQUEST_ARGUMENTS_MAX,
                        size(Limits.ANSWER_BYTES_MAX),
                        size(Limits.ANSWER_BYTES_MAX));
    }

    private static String size(int bytes) {
        int kib = bytes / 1024;
        return kib % 1024 == 0 ? kib / 1024 + " MiB" : kib + " KiB";
    }

    private static final String INTRODUCTION =
            """
            # Redis compatibility

            <!-- Generated: run the tests of quorate-kv with -Ddocs.rewrite to update it. -->

            Every node speaks RESP2 and RESP3, on one port for each kind of client:

            | setting | clients | what the port is to them |
            |---|---|---|
            | `redis.listen` | with Redis Cluster support | a node of a cluster: they are redirected to the leader of a slot |
            | `redis.replica` | with Redis Cluster support, for reads | a replica: it answers reads after `READONLY`, and redirects all else |
            | `redis.plain` | all others, such as `redis-cli` without `-c` | a standalone server that has all keys: the node forwards each command to the leader |

            Cluster clients save one step for most commands. Each node may have all ports, so an
            application may connect to any node that is up.

            ## Client libraries

            | library | works | note |
            |---|---|---|
            | redis-cli, Jedis, redis-py, ioredis, node-redis, connect-redis | yes | |
            | Lettuce | yes | as a cluster client it needs `ClusterTopologyRefreshOptions`, also for Redis Cluster: by default it goes on asking a node that is down |
            | Spring Data Redis, Spring Session | yes | they use Lettuce; for `RedisIndexedSessionRepository` use `redis.plain`: as in Redis Cluster, a node publishes only the ends of the sessions that it leads, and Spring listens to one node |
            | Redisson: locks, semaphores, queues, maps, topics, rate limiters | yes | choose `ReadMode.MASTER`, see below |
            | BullMQ | yes | give `prefix` braces, such as `{bull}`: a queue's keys must be in one slot |

            A replica has a write about 0.1 seconds (`raft.heartbeat`) after it was acknowledged.
            Redisson reads from replicas by default, and ioredis, node-redis and Lettuce do so on
            request. If a client must see its own writes there, set `redis.readonly` to
            `linearizable`.

            ## Commands with several keys

            Keys in one slot are read and written together, in one atomic step: put the common part
            of their names in braces, as in `{user:1}:name`. With keys in several slots, cluster
            clients get `CROSSSLOT`. On the port `redis.plain`, `MGET`, `MSET`, `DEL`, `UNLINK`,
            `EXISTS` and `TOUCH` are divided among the slots:

            - The parts take effect independently: another client may see some of the keys of an
              `MSET` changed and others not yet.
            - If some parts of a write fail for good, the error begins with `UNKNOWN`, and the other
              parts were executed.
            - `MSETNX` still needs keys in one slot.

            On that port, `COPY`, `RENAME` and `RENAMENX` also work between slots. While a key is being
            renamed, other clients may see both names. If the error begins with `UNKNOWN`, both may
            remain. Cluster clients can do the same with `DUMP` and `RESTORE`.

            All these commands keep the groups, consumers and pending entries of a stream. Between
            slots and with `RESTORE`, pending entries whose content was deleted are left out, and
            a stream may have about 40,000 small entries.

            ## Commands on all keys

            `SCAN`, `KEYS`, `DBSIZE`, `RANDOMKEY`, `FLUSHDB` and `FLUSHALL` cover the whole store on
            the port `redis.plain`. On the port `redis.listen` they cover what the node leads, as
            in Redis Cluster, so cluster clients send them to every master. If a group gets another
            leader during such a `SCAN` over all masters, its keys may be missed or repeated; on
            `redis.plain` this cannot happen.

            `SCAN` needs no state on the server: a cursor is valid on every node, and after
            restarts. It returns every key that exists all the time, most of them once.

            ## Locks

            A lock is taken with `SET lock token NX PX 30000`, released with
            `DELEX lock IFEQ token`, and extended with `SET lock token IFEQ token PX 30000`, as in
            Redis 8.4. Libraries that use scripts for it work, too.

            ## Streams

            Streams have the commands of Redis 7.0. Once `XADD` is answered, its entry is never lost,
            and each group of consumers receives it, also if a leader changes.

            - With `*`, the ID of an entry is the time of the log, which is equal on all replicas.
              IDs always grow, whatever the clocks of the nodes do.
            - If a node is killed, the answer to an `XREADGROUP` may be lost. Its entries are then
              pending, and `XAUTOCLAIM` gives them to a consumer, as after a crash of the consumer.
            - Several streams can be read together if their keys are in one slot.
            - `XTRIM` and `XADD` with `~` leave exactly the wanted entries, unless `LIMIT` (10,000 by
              default) is reached.
            - `XREAD` with `BLOCK` is answered by the leader, also after `READONLY`.

            ## Scripts

            Scripts run in Lua 5.1 with the libraries of Redis 7, as one atomic step.

            - All keys must be in the slot of `KEYS`, also of clients without cluster support. Other
              keys of that slot may be used without being named there.
            - After an error, also an unknown command, a script's earlier writes remain, as in Redis.
              If it exceeds a [limit](#limits) or uses a key of another slot, none remain.
            - `redis.call` has the commands with keys of this page, `TIME`, `PING` and `ECHO`.
              `TIME` is the time of the log entry.
            - `math.random` gives the same numbers to every script that does not set a seed.
            - Scripts that only read can use `EVAL_RO`, which needs no log entry.

            ## Users

            At first every client is the user `default`, who needs no password and may do
            everything. `ACL SETUSER default >secret` sets a password for new connections, and
            `ACL SETUSER app on >secret ~app:* +@all -@dangerous` adds a user. Users belong to the
            whole cluster: each node has them, in its logs and snapshots, and stores SHA-256 hashes
            of their passwords. A deleted user is disconnected.

            - A command that writes, other than `SET`, `DEL`, `HSET`, `LPUSH` and `RPUSH`, also needs
              the right to read its keys. So does `SET` with `GET`, `IFEQ` or `IFNE`.
            - Commands and subcommands have the categories of Redis 7.0; `@server` and `@cluster`
              exist besides. `+config|get` and the like allow or deny one subcommand.
            - Passwords and patterns are bytes. Those that are not UTF-8 need cluster version 4. If such
              a password was set before that version, set it again: until then, its invalid bytes
              match any others.
            - `EXEC` checks the rights again. A command that is no longer allowed gets `NOPERM`, and
              the others are executed.
            - A selector, as in `ACL SETUSER app (+get ~cache:*)`, allows more commands on other keys
              or channels. Scripts of users with selectors need cluster version 3.
            - Scripts have the rights of their user.
            - `ACL LOG` lists what the node has refused, except commands within scripts.
            - Users may be changed on any node. Changes of one user at the same time take effect one
              after another, and none is lost.
            - `requirepass` is the password of the user `default`.

            ## TLS

            With the settings `redis.tls-cert` and `redis.tls-key` (PEM files; the key in PKCS #8),
            all Redis ports of a node accept only TLS. With `redis.tls-client-ca`, clients need a
            certificate of these issuers. New files are used within seconds, without a restart.

            ```
            redis-cli --tls --cacert ca.pem -p 6379 --user app --askpass
            ```

            ## Messages

            `PUBLISH` and `SPUBLISH` write the message to the log of a group, so they take as long as
            other writes. Subscribers may be connected to any node. They get each message once, in
            the order of its channel, also if a leader changes. A client that does not read its
            messages (8 MiB), or whose node falls behind (256 KiB in one group), is disconnected;
            client libraries then subscribe again.

            Scripts and transactions may publish, too. With `SPUBLISH` the channel must be in the
            slot of their keys.

            `CONFIG SET notify-keyspace-events KEA` makes a node publish changes of keys to its own
            clients, until its next start. On the port `redis.plain` they get the changes of all
            keys, on the others those of the groups that the node leads, as in Redis Cluster.

            ## Differences from Redis

            - A write is answered when a majority has it on disk. No acknowledged write is lost.
            - Reads are linearizable: the leader asks other nodes whether it still leads. With
              `redis.reads = "lease"` it trusts its lease instead, which makes reads about 1.5 times
              as fast, and linearizable as long as the clocks of the nodes [run at the same
              rate](consensus.md#reads), to 5 %. After `READONLY` a replica answers if its data is at most 10
              seconds old, measured by the nodes' wall clocks; otherwise it asks the leader first.
              The setting `redis.readonly` is another age, or `linearizable`, `lease` or `local`
              (any age).
            - Commands of one connection on one vShard (16 neighbouring slots) take effect in the
              order sent; commands on different vShards may run at the same time. Answers always
              come in order. Consecutive reads run side by side, and a write whose reply is
              `UNKNOWN` may take effect after later ones.
            - `MOVED`, `TRYAGAIN` and `CLUSTERDOWN` mean that the command was not and will not be
              executed. If that is not certain, the error begins with `UNKNOWN`: the command may or
              may not take effect, and the client must decide whether to repeat it.
            - Jedis, Lettuce and most other clients do not repeat a command after `TRYAGAIN` or
              `CLUSTERDOWN`. So the node repeats it for about 1.2 seconds, for example while a
              leader is elected, and only then answers with the error. For clients on the port
              `redis.plain` it does so for 3.6 seconds, and on all ports for 5 seconds while a
              vShard moves or a backup begins. If a node is killed, writes that were being
              forwarded to it are answered after 5 seconds, with `UNKNOWN`.
            - While a group has no leader, `CLUSTER SLOTS`, `SHARDS` and `NODES` list its slots
              under the last known leader. `CLUSTER INFO` has the number of slots that are served.
            - Clients are redirected to the address in `redis.announce`, by default `redis.listen`.
              If that is a wildcard such as `0.0.0.0`, they are redirected to an address of the
              machine. Clients on the port `redis.plain` are never redirected.
            - Keys expire by log time, at the same position of the log on every replica: usually
              some milliseconds after their time. The latest expiry is in the year 75,039.
            - There is no `ASK`: slots are not moved key by key.
            - A node leads some slots and follows for others, but clients expect one role for each
              address. So `redis.listen` is a master, or a replica while the node leads nothing, and
              `redis.replica` is a replica of one of the other masters. If it lacks some of that
              master's data, it forwards the reads. Without `redis.replica`, clients that read from
              replicas find none.
            - Invalid arguments are refused even if the key does not exist. A command that is wrong in
              several ways may get another one of its errors.
            - `INCRBYFLOAT` and `HINCRBYFLOAT` add decimal numbers exactly.
            - There are no geographic commands, HyperLogLog and functions.

            """;
}
