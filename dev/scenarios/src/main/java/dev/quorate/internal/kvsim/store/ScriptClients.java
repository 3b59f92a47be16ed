package dev.quorate.internal.kvsim.store;

import dev.quorate.internal.kv.script.LuaInterpreter;
import dev.quorate.internal.kvsim.cluster.SimProgram;
import dev.quorate.internal.kvsim.cluster.StoreProcess;
import dev.quorate.internal.kvsim.redis.RedisCall;
import dev.quorate.internal.kvsim.redis.RedisModel;
import dev.quorate.internal.kvsim.redis.RespChannel;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Sends scripts to one node and calls them by name on another, one request after the other. A
/// loaded script must be found until `SCRIPT FLUSH`, and never after it. Without faults, so must
/// one that was sent with `EVAL`. The scripts use no keys.
public final class ScriptClients {
    /// A node dates the scripts of `EVAL` by its own clock, and a flush by log time.
    private static final long SKEW_MICROS = 200_000;

    private enum Presence {
        PRESENT,
        FLUSHED,
        UNSURE
    }

    private static final class Script {
        final int number;
        Presence presence = Presence.UNSURE;

        /// Whether a flush certainly removes it.
        boolean isSettled;

        Script(int number) {
            this.number = number;
        }

        /// Long enough to be logged by its digest.
        String text() {
            return "return " + number + " --" + "x".repeat(64);
        }

        String name() {
            return LuaInterpreter.sha1(Bytes.utf8(text()));
        }
    }

    private record Request(StoreProcess process, RespChannel channel, Consumer<String> replied) {}

    private final SimProgram program;
    private final Function<StoreProcess, RespChannel> connect;
    private final boolean isCalm;
    private final List<Script> scripts = new ArrayList<>();
    private @Nullable Request request;
    private long flushedMicros;

    /// Whether a flush with an unknown outcome may still be applied.
    private boolean mayFlush;

    /// Whether the present request may have met a restore.
    private boolean isRestored;

    public ScriptClients(
            SimProgram program, Function<StoreProcess, RespChannel> connect, boolean isCalm) {
        this.program = program;
        this.connect = connect;
        this.isCalm = isCalm;
    }

    /// A restore may have changed the cluster's list.
    void restored() {
        isRestored = true;
        scripts.forEach(script -> script.presence = Presence.UNSURE);
    }

    /// Sends a request, unless one is in flight.
    public void act() {
        StoreProcess process = request == null ? program.anyProcess() : null;
        if (process == null) {
            return;
        }
        isRestored = false;
        int choice = scripts.isEmpty() ? 0 : program.random.nextInt(10);
        switch (choice) {
            case 0, 1 -> load(process, newScript());
            case 2 -> evaluate(process, newScript());
            case 3 -> flush(process);
            default -> {
                Script script =
                        scripts.get(
                                scripts.size()
                                        - 1
                                        - program.random.nextInt(Math.min(3, scripts.size())));
                if (script.presence == Presence.FLUSHED || choice == 4) {
                    find(process, script);
                } else {
                    call(process, script, /* isQueued= */ choice < 7);
                }
            }
        }
        receive();
    }

    private Script newScript() {
        scripts.add(new Script(scripts.size()));
        return scripts.getLast();
    }

    private void load(StoreProcess process, Script script) {
        send(
                process,
                List.of(List.of("script", "load", script.text())),
                reply -> {
                    script.isSettled = reply.equals(script.name());
                    script.presence =
                            script.isSettled && !mayFlush && !isRestored
                                    ? Presence.PRESENT
                                    : Presence.UNSURE;
                });
    }

    private void evaluate(StoreProcess process, Script script) {
        boolean isKept = isCalm && !mayFlush && nowMicros() - flushedMicros > SKEW_MICROS;
        send(
                process,
                List.of(List.of("eval", script.text(), "0")),
                _ -> {
                    script.presence = isKept ? Presence.PRESENT : Presence.UNSURE;
                    program.count("evaluated scripts");
                });
    }

    private void flush(StoreProcess process) {
        send(
                process,
                List.of(List.of("script", "flush")),
                reply -> {
                    boolean isDone = reply.equals(RedisModel.OK);
                    mayFlush |= !isDone;
                    flushedMicros = nowMicros();
                    for (Script script : scripts) {
                        script.presence =
                                isDone && script.isSettled && !isRestored
                                        ? Presence.FLUSHED
                                        : Presence.UNSURE;
                    }
                });
    }

    private void find(StoreProcess process, Script script) {
        send(
                process,
                List.of(List.of("script", "exists", script.name())),
                reply -> check(script, reply, "[:1]", "[:0]"));
    }

    private void call(StoreProcess process, Script script, boolean isQueued) {
        List<String> call = List.of("evalsha", script.name(), "0");
        String form = isQueued ? "[%s,+PONG]" : "%s";
        send(
                process,
                isQueued ? List.of(call, List.of("ping")) : List.of(call),
                reply ->
                        check(
                                script,
                                reply,
                                form.formatted(":" + script.number),
                                form.formatted("-NOSCRIPT No matching script. Please use EVAL.")));
    }

    private void check(Script script, String reply, String present, String absent) {
        if (Stream.of("-UNKNOWN", "-TRYAGAIN", "-CLUSTERDOWN", "-EXECABORT")
                .anyMatch(reply::startsWith)) {
            return;
        }
        boolean fits =
                switch (script.presence) {
                    case PRESENT -> reply.equals(present);
                    case FLUSHED -> reply.equals(absent);
                    case UNSURE -> reply.equals(present) || reply.equals(absent);
                };
        if (!fits) {
            throw program.cluster.unsafe(
                    "script %d is %s, but a node replies %s"
                            .formatted(script.number, script.presence, reply));
        }
        program.count(script.presence.name().toLowerCase(Locale.ROOT) + " scripts");
    }

    private long nowMicros() {
        return program.cluster.simulation().trueTimeMicros();
    }

    private void send(StoreProcess process, List<List<String>> commands, Consumer<String> replied) {
        program.cluster.event(process.id + " gets " + commands);
        request = new Request(process, connect.apply(process), replied);
        request.channel()
                .send(List.of(new RedisCall(RedisCall.Kind.WRITE, new VShardId(0), commands)));
    }

    public int inFlight() {
        return request == null ? 0 : 1;
    }

    public void receive() {
        Request sent = request;
        if (sent != null) {
            for (String reply :
                    sent.process().isUp() ? sent.channel().receive() : List.of("-UNKNOWN")) {
                request = null;
                sent.replied().accept(reply);
            }
        }
    }
}
