package dev.quorate.bench;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;

/// A pipelined connection to one node: requests are sent in batches, and answered in order.
final class PipelinedConnection implements AutoCloseable {
    private static final int BUFFER_BYTES = 16 * 1024;

    /// Room for a command without its key and value.
    private static final int COMMAND_BYTES = 64;

    /// Waits until this server and one replica have fsynced all earlier writes of the connection.
    private static final String WAITAOF =
            "*4\r\n$7\r\nWAITAOF\r\n$1\r\n1\r\n$1\r\n1\r\n$1\r\n0\r\n";

    /// Stands for `WAITAOF` among the requests.
    private static final Request WAIT = new Request(0, -1, RequestMix.Access.READ);

    private final SocketChannel channel;
    private final SelectionKey key;
    private final int node;
    private final boolean waitsForAof;
    private final Deque<Request> waiting = new ArrayDeque<>();

    /// Writes that are answered, while the `WAITAOF` after them is not.
    private final Deque<Request> unconfirmed = new ArrayDeque<>();

    private ByteBuffer in = ByteBuffer.allocate(BUFFER_BYTES);
    private ByteBuffer out = ByteBuffer.allocate(BUFFER_BYTES);
    private boolean isWaitDue;

    /// Elements of a list that are still to come.
    private int elementsLeft;

    /// A request without an answer yet.
    ///
    /// @param startNanos when its client first sent it
    record Request(long startNanos, int key, RequestMix.Access access) {}

    /// Receives replies.
    interface Replies {
        /// Called for each reply.
        ///
        /// @param error the error that the node returned; empty for success
        void answered(PipelinedConnection connection, Request request, String error);
    }

    /// Connects to a node.
    ///
    /// @param node its number among the addresses
    /// @param waitsForAof whether one `WAITAOF` follows the writes that are sent together, which
    ///   count as answered only with it
    PipelinedConnection(Selector selector, String address, int node, boolean waitsForAof)
            throws IOException {
        this.node = node;
        this.waitsForAof = waitsForAof;
        channel = SocketChannel.open(RespRequest.address(address));
        channel.socket().setTcpNoDelay(true);
        channel.configureBlocking(false);
        key = channel.register(selector, SelectionKey.OP_READ, this);
    }

    int node() {
        return node;
    }

    /// Queues `GET key`.
    void get(Request request, byte[] name) {
        waiting.add(request);
        reserve(name.length);
        put("*2\r\n$3\r\nGET\r\n$" + name.length + "\r\n");
        out.put(name);
        put("\r\n");
    }

    /// Queues `SET key value`.
    void set(Request request, byte[] name, ByteBuffer value) {
        waiting.add(request);
        isWaitDue = waitsForAof;
        reserve(name.length + value.remaining());
        put("*3\r\n$3\r\nSET\r\n$" + name.length + "\r\n");
        out.put(name);
        put("\r\n$" + value.remaining() + "\r\n");
        out.put(value);
        put("\r\n");
    }

    private void reserve(int bytes) {
        if (out.remaining() < bytes + COMMAND_BYTES) {
            out = ByteBuffer.allocate(2 * out.capacity() + bytes).put(out.flip());
        }
    }

    private void put(String text) {
        out.put(text.getBytes(StandardCharsets.US_ASCII));
    }

    /// Sends queued requests, as far as the socket accepts them.
    void flush() throws IOException {
        if (isWaitDue) {
            isWaitDue = false;
            waiting.add(WAIT);
            reserve(0);
            put(WAITAOF);
        }
        if (out.position() > 0) {
            channel.write(out.flip());
            boolean left = out.hasRemaining();
            out.compact();
            key.interestOps(
                    left ? SelectionKey.OP_READ | SelectionKey.OP_WRITE : SelectionKey.OP_READ);
        }
    }

    /// Reads the received replies and passes them on.
    void read(Replies replies) throws IOException {
        if (channel.read(in) < 0) {
            throw new EOFException("a node closed the connection");
        }
        in.flip();
        int end = lineEnd();
        while (end >= 0 && end + 2 + bulkBytes(end) <= in.limit()) {
            int next = end + 2 + bulkBytes(end);
            byte type = in.get(in.position());
            String error = type == '-' ? text(end) : "";
            // the only list is the reply to WAITAOF, of numbers
            elementsLeft =
                    type == '*' ? Integer.parseInt(text(end)) : Math.max(0, elementsLeft - 1);
            in.position(next);
            if (elementsLeft == 0) {
                pass(waiting.remove(), error, replies);
            }
            end = lineEnd();
        }
        // a reply may be larger than the buffer
        in =
                in.remaining() == in.capacity()
                        ? ByteBuffer.allocate(2 * in.capacity()).put(in)
                        : in.compact();
    }

    private void pass(Request request, String error, Replies replies) {
        if (request.equals(WAIT)) {
            while (!unconfirmed.isEmpty()) {
                replies.answered(this, unconfirmed.remove(), error);
            }
        } else if (waitsForAof && request.access() == RequestMix.Access.WRITE && error.isEmpty()) {
            unconfirmed.add(request);
        } else {
            replies.answered(this, request, error);
        }
    }

    /// The first line without its first character.
    private String text(int end) {
        byte[] line = new byte[end - in.position() - 1];
        in.get(in.position() + 1, line);
        return new String(line, StandardCharsets.UTF_8);
    }

    /// Length of the value that follows the first line, with its line end.
    private int bulkBytes(int end) {
        if (in.get(in.position()) != '$') {
            return 0;
        }
        int length = Integer.parseInt(text(end));
        return length < 0 ? 0 : length + 2;
    }

    /// End of the first complete line; -1 for none.
    private int lineEnd() {
        for (int i = in.position(); i < in.limit() - 1; i++) {
            if (in.get(i) == '\r') {
                return i;
            }
        }
        return -1;
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
