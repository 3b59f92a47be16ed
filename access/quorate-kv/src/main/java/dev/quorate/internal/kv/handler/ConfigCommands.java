package dev.quorate.internal.kv.handler;

import dev.quorate.internal.kv.client.StoreClients;
import dev.quorate.internal.kv.pubsub.KeyspaceEvents;
import dev.quorate.internal.listener.client.ConnectionContext;
import dev.quorate.internal.listener.client.ListenerOptions;
import dev.quorate.internal.listener.client.Plan;
import dev.quorate.internal.listener.request.CommandSpec;
import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.internal.listener.resp.Decimal;
import dev.quorate.internal.listener.resp.Glob;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.listener.topology.ListenerRole;
import dev.quorate.internal.node.Scheduler;
import dev.quorate.kv.command.Database;
import dev.quorate.types.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/// `CONFIG …`: the Redis settings that have an equivalent here.
final class ConfigCommands {
    private static final long REPLY_BYTES = 1 << 10;

    private final Map<String, String> settings = new TreeMap<>();
    private final StoreClients clients;

    ConfigCommands(
            ListenerOptions options, StoreClients clients, ListenerOptions.Listener listener) {
        this.clients = clients;
        settings.put("appendonly", "yes");
        settings.put("bind", listener.host());
        settings.put("cluster-enabled", listener.role() == ListenerRole.PLAIN ? "no" : "yes");
        settings.put(
                "databases",
                Integer.toString(listener.role() == ListenerRole.PLAIN ? Database.COUNT : 1));
        settings.put("maxmemory", "0");
        settings.put("maxmemory-policy", "noeviction");
        settings.put("port", Integer.toString(listener.port()));
        settings.put("proto-max-bulk-len", Integer.toString(options.valueBytesMax()));
        settings.put("save", "");
    }

    private Map<String, String> settings() {
        Map<String, String> now = new TreeMap<>(settings);
        now.put("maxclients", Integer.toString(clients.connectionsMax()));
        now.put("notify-keyspace-events", clients.pubSub().events());
        now.put("slowlog-log-slower-than", Long.toString(clients.slowLog().thresholdMicros()));
        now.put("slowlog-max-len", Integer.toString(clients.slowLog().lengthMax()));
        now.put("timeout", Long.toString(clients.idle().toSeconds()));
        return now;
    }

    /// `CONFIG SET name value …`. A setting that cannot change may be set to its present value.
    private Plan set(List<Bytes> pairs, Scheduler scheduler) throws RefusedException {
        if (pairs.isEmpty() || pairs.size() % 2 != 0) {
            throw RefusedException.arity("config|set");
        }
        KeyspaceEvents events = null;
        for (int i = 0; i < pairs.size(); i += 2) {
            String name = CommandSpec.lower(pairs.get(i));
            if (name.equals("notify-keyspace-events")) {
                events = KeyspaceEvents.parse(pairs.get(i + 1).toUtf8());
                continue;
            }
            String present = settings().get(name);
            if (present == null) {
                throw RefusedException.because(
                        "ERR Unknown option or number of arguments for CONFIG SET - '"
                                + pairs.get(i).toUtf8()
                                + "'");
            }
            if (!pairs.get(i + 1).toUtf8().equalsIgnoreCase(present)) {
                change(name, Decimal.parse(pairs.get(i + 1)));
            }
        }
        return events == null ? new Plan.Answer(Reply.OK) : storing(events, scheduler);
    }

    private Plan storing(KeyspaceEvents events, Scheduler scheduler) {
        return new Plan.Exclusive(
                () -> CompletableFuture.supplyAsync(() -> store(events), scheduler::spawn),
                REPLY_BYTES,
                /* isRead= */ false);
    }

    private Reply store(KeyspaceEvents events) {
        try {
            clients.eventSetting().set(events);
            return Reply.OK;
        } catch (RuntimeException failure) {
            return Reply.Unserved.unknown(
                    "notify-keyspace-events may not be stored: " + failure.getMessage());
        }
    }

    private void change(String name, OptionalLong number) throws RefusedException {
        long value = number.orElse(-1);
        boolean changed =
                switch (name) {
                    // a negative value turns the log off
                    case "slowlog-log-slower-than" -> {
                        number.ifPresent(clients.slowLog()::thresholdMicros);
                        yield number.isPresent();
                    }
                    case "slowlog-max-len" -> clients.slowLog().lengthMax(value);
                    case "maxclients" -> clients.connectionsMax(value);
                    case "timeout" -> {
                        boolean valid = value >= 0 && value <= Integer.MAX_VALUE;
                        if (valid) {
                            clients.idle(Duration.ofSeconds(value));
                        }
                        yield valid;
                    }
                    default -> false;
                };
        if (!changed) {
            throw RefusedException.because(
                    "ERR CONFIG SET failed (possibly related to argument '"
                            + name
                            + "') - this value is not possible here");
        }
    }

    Plan plan(CommandPlanner.Call call) throws RefusedException {
        List<Bytes> request = call.request();
        return CommandSpec.lower(request.get(1)).equals("set")
                ? set(request.subList(2, request.size()), call.server().route().scheduler())
                : new Plan.Answer(answer(request));
    }

    private Reply answer(List<Bytes> request) throws RefusedException {
        switch (CommandSpec.lower(request.get(1))) {
            case "get" -> {
                if (request.size() < 3) {
                    throw RefusedException.arity("config|get");
                }
            }

            case "resetstat" -> {
                clients.commandStats().reset();
                clients.liveCounters().resetErrorCodes();
                return Reply.OK;
            }
            case "rewrite" ->
                    throw RefusedException.because(
                            "ERR the configuration is a file: CONFIG "
                                    + request.get(1).toUtf8()
                                    + " is refused");
            default -> throw ConnectionContext.unknownSubcommand("CONFIG", request.get(1));
        }
        List<Glob> patterns = new ArrayList<>();
        for (Bytes pattern : request.subList(2, request.size())) {
            patterns.add(new Glob(Bytes.utf8(CommandSpec.lower(pattern))));
        }
        List<Reply> found = new ArrayList<>();
        settings()
                .forEach((name, value) -> {
                    if (patterns.stream().anyMatch(pattern -> pattern.matches(Bytes.utf8(name)))) {
                        found.add(Reply.text(name));
                        found.add(Reply.text(value));
                    }
                });
        return new Reply.Dictionary(found);
    }
}
