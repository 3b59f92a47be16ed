package dev.quorate.internal.kvsim.redis;

import dev.quorate.internal.kv.client.StoreClients;
import dev.quorate.internal.kv.handler.CommandDispatcher;
import dev.quorate.internal.kv.server.ShardCommands;
import dev.quorate.internal.kv.transaction.ViewReads;
import dev.quorate.internal.listener.client.CommandOrder;
import dev.quorate.internal.listener.client.ListenerOptions;
import dev.quorate.internal.listener.server.ClientInitializer;
import dev.quorate.internal.listener.topology.ListenerRole;
import dev.quorate.internal.node.ServedCluster;
import dev.quorate.internal.types.Limits;
import dev.quorate.types.VShardId;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/// The client's end of a production connection, without a socket.
///
/// Replies are text: `+OK`, `:1`, a string itself, `nil`, `[a,b]`, `-ERR` for any ordinary error,
/// and `-` with the whole message for others.
public final class RespChannel {
    /// Begins the error of a large copy across slots that has timed out, and has no effect.
    public static final String NOT_COPIED = "-ERR the value was not copied within";

    private static final InetSocketAddress ADDRESS =
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);

    private final EmbeddedChannel channel = new EmbeddedChannel();

    /// For each reply that is due, whether it is the last one of its call.
    private final ArrayDeque<Boolean> due = new ArrayDeque<>();

    public RespChannel(ClientInitializer listener) {
        channel.freezeTime();
        channel.config().setAllocator(new UnpooledByteBufAllocator(false, true));
        listener.serve(channel, ADDRESS, ADDRESS);
    }

    /// Options with which each write of one slot is a log entry.
    public static ListenerOptions options(ListenerRole role) {
        return options(role, 1);
    }

    /// The options for a listener that announces itself as `node:PORT`.
    public static ListenerOptions options(ListenerRole role, int port) {
        return ListenerOptions.of(new ListenerOptions.Listener(role, "node", port))
                .withOrder(CommandOrder.VSHARD)
                // entries name this limit, and the oracle compares them across cluster versions
                .withBytesMax(Limits.REQUEST_BYTES_MAX, Limits.SMALL_VALUE_BYTES_MAX)
                .withClientBytesMax(1L << 40);
    }

    /// One of several listeners of a node, with these options.
    public static ClientInitializer listener(
            ServedCluster node, ListenerRole role, StoreClients clients) {
        return listener(node, options(role), clients);
    }

    /// The only listener of a node.
    public static ClientInitializer listener(ServedCluster node, ListenerOptions options) {
        return listener(node, options, new StoreClients(node, options));
    }

    /// A listener with these options and clients.
    static ClientInitializer listener(
            ServedCluster node, ListenerOptions options, StoreClients clients) {
        return listener(node, options, clients, ViewReads.Sizes.DEFAULT);
    }

    /// A listener with other sizes of reads on views.
    public static ClientInitializer listener(
            ServedCluster node,
            ListenerOptions options,
            StoreClients clients,
            ViewReads.Sizes views) {
        CommandDispatcher dispatcher =
                new CommandDispatcher(node, options, clients, options.listeners().getFirst());
        if (dispatcher.route().hasTransactions()) {
            dispatcher.route().viewReads().limit(views);
        }
        return ShardCommands.listener(dispatcher);
    }

    /// Selects a database; the reply is dropped.
    public void select(int database) {
        send(
                List.of(
                        new RedisCall(
                                RedisCall.Kind.READ,
                                new VShardId(0),
                                List.of(List.of("select", Integer.toString(database))))));
        due.removeLast();
        due.add(false);
    }

    /// Sends calls in one packet.
    public void send(List<RedisCall> calls) {
        StringBuilder out = new StringBuilder();
        for (RedisCall call : calls) {
            List<List<String>> commands = new ArrayList<>(call.commands());
            if (commands.size() > 1) {
                commands.addFirst(List.of("multi"));
                commands.add(List.of("exec"));
            }
            for (List<String> words : commands) {
                out.append('*').append(words.size()).append("\r\n");
                words.forEach(word ->
                        out.append('$')
                                .append(word.length())
                                .append("\r\n")
                                .append(word)
                                .append("\r\n"));
            }
            due.addAll(Collections.nCopies(commands.size() - 1, false));
            due.add(true);
        }
        channel.writeInbound(
                Unpooled.wrappedBuffer(out.toString().getBytes(StandardCharsets.ISO_8859_1)));
    }

    /// Lets the server's end work, and returns the new replies, one for each call.
    public List<String> receive() {
        channel.runPendingTasks();
        if (!channel.isOpen()) {
            throw new IllegalStateException("the server has closed the connection");
        }
        List<String> replies = new ArrayList<>();
        for (ByteBuf in = channel.readOutbound(); in != null; in = channel.readOutbound()) {
            while (in.isReadable()) {
                String reply = parse(in);
                if (due.remove()) {
                    replies.add(reply);
                }
            }
            in.release();
        }
        return replies;
    }

    /// Leaves replies in the server's send buffer, and returns the action that reads again.
    public Runnable stopReading() {
        ChannelHandler fullSocket =
                new ChannelOutboundHandlerAdapter() {
                    @Override
                    public void flush(ChannelHandlerContext ctx) {}
                };
        channel.pipeline().addFirst(fullSocket);
        return () -> channel.pipeline().remove(fullSocket).flush();
    }

    /// Closes the connection without waiting for replies.
    public void close() {
        channel.finishAndReleaseAll();
    }

    /// Whether the server has not closed the connection.
    public boolean isOpen() {
        channel.runPendingTasks();
        return channel.isOpen();
    }

    /// All new replies and messages of a subscriber.
    public List<String> receiveAll() {
        List<String> all = new ArrayList<>();
        for (ByteBuf in = channel.readOutbound(); in != null; in = channel.readOutbound()) {
            while (in.isReadable()) {
                all.add(parse(in));
            }
            in.release();
        }
        return all;
    }

    private static String parse(ByteBuf in) {
        String line = line(in);
        if (line.equals("$-1") || line.equals("*-1")) {
            return RedisModel.NIL;
        }
        return switch (line.charAt(0)) {
            case '$' -> text(in, Integer.parseInt(line.substring(1)));
            case '*' ->
                    RedisModel.array(
                            Stream.generate(() -> parse(in))
                                    .limit(Integer.parseInt(line.substring(1)))
                                    .toList());
            default -> line.startsWith("-ERR") && !line.startsWith(NOT_COPIED) ? "-ERR" : line;
        };
    }

    private static String line(ByteBuf in) {
        return text(in, in.bytesBefore((byte) '\r'));
    }

    private static String text(ByteBuf in, int length) {
        String text = in.readCharSequence(length, StandardCharsets.UTF_8).toString();
        in.skipBytes(2);
        return text;
    }
}
