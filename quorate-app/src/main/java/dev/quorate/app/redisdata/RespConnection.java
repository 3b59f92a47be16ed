package dev.quorate.app.redisdata;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.changes.FeedBytes;
import dev.quorate.internal.client.resp.RespStream;
import dev.quorate.internal.client.resp.RespValue;
import dev.quorate.internal.kv.rdb.ValueCommands;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.types.Bytes;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/// A blocking connection in RESP2. One thread may read while others send.
final class RespConnection implements Closeable {
    private static final int CONNECT_TIMEOUT_MILLIS = 10_000;
    private static final int READ_TIMEOUT_MILLIS = 60_000;
    private static final int BUFFER_BYTES = 64 * 1024;
    private static final int LINE_BYTES_MAX = 64 * 1024;
    private static final byte[] LINE_END = {'\r', '\n'};

    private final Socket transport;
    private final InputStream in;
    private final OutputStream out;
    private final byte[] buffer = new byte[BUFFER_BYTES];
    private final RespStream stream = RespStream.binary();
    private long receivedBytes;

    private RespConnection(Socket transport, Socket socket) throws IOException {
        this.transport = transport;
        this.in = socket.getInputStream();
        this.out = new BufferedOutputStream(socket.getOutputStream(), BUFFER_BYTES);
    }

    /// Connects and logs in.
    ///
    /// @throws CommandFailure if the credentials are refused
    static RespConnection open(RedisEndpoint endpoint) throws IOException {
        Socket transport = new Socket();
        try {
            transport.connect(
                    new InetSocketAddress(endpoint.host(), endpoint.port()),
                    CONNECT_TIMEOUT_MILLIS);
            transport.setTcpNoDelay(true);
            transport.setSoTimeout(CONNECT_TIMEOUT_MILLIS);
            SSLContext tls = endpoint.tls();
            RespConnection connection =
                    new RespConnection(
                            transport, tls == null ? transport : secure(transport, tls, endpoint));
            transport.setSoTimeout(READ_TIMEOUT_MILLIS);
            connection.logIn(endpoint);
            return connection;
        } catch (IOException | CommandFailure e) {
            transport.close();
            throw e;
        }
    }

    /// Explains why the first connection to a server has failed.
    static CommandFailure unreachable(RedisEndpoint endpoint, IOException cause) {
        String remedy =
                cause instanceof SSLException
                        ? "Check the CA, the name in its certificate, and if it needs a client"
                                + " certificate"
                        : "Check the address; a port with TLS needs rediss://, others redis://";
        return new CommandFailure(
                "Cannot connect to %s (%s). %s.".formatted(endpoint, describe(cause), remedy),
                cause);
    }

    static String describe(IOException failure) {
        return failure instanceof UnknownHostException
                ? "unknown host"
                : String.valueOf(failure.getMessage());
    }

    private static Socket secure(Socket transport, SSLContext tls, RedisEndpoint endpoint)
            throws IOException {
        SSLSocket socket =
                (SSLSocket)
                        tls.getSocketFactory()
                                .createSocket(transport, endpoint.host(), endpoint.port(), true);
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        socket.setSSLParameters(parameters);
        socket.startHandshake();
        return socket;
    }

    private void logIn(RedisEndpoint endpoint) throws IOException {
        Reply reply;
        if (!endpoint.user().isEmpty()) {
            reply = call("auth", endpoint.user(), endpoint.password());
        } else {
            reply =
                    endpoint.password().isEmpty()
                            ? call("ping")
                            : call("auth", endpoint.password());
        }
        if (reply instanceof Reply.AnyError error) {
            // the rest of the text may repeat the arguments
            String code = Replies.code(error);
            if (Replies.isTemporary(error)) {
                throw new IOException("it replies " + code);
            }
            if (code.equals("NOAUTH")) {
                throw new CommandFailure(
                        endpoint + " needs a password: give a password file, see --help.");
            }
            if (!code.equals("NOPERM")) {
                throw new CommandFailure(
                        "%s refuses the login (%s): check the user and the password."
                                .formatted(endpoint, code));
            }
        }
    }

    Reply call(Object... words) throws IOException {
        send(List.of(ValueCommands.words(words)));
        return read();
    }

    /// Sends commands and returns their replies. Another thread sends, because a server stops
    /// reading while its replies are not read, and because only reading has a time limit.
    List<Reply> pipeline(List<List<Bytes>> commands) throws IOException {
        Thread.startVirtualThread(() -> {
            try {
                send(commands);
            } catch (IOException _) {
                close(); // so reading fails, too
            }
        });
        List<Reply> replies = new ArrayList<>(commands.size());
        while (replies.size() < commands.size()) {
            replies.add(read());
        }
        return replies;
    }

    synchronized void send(List<List<Bytes>> commands) throws IOException {
        for (List<Bytes> command : commands) {
            header('*', command.size());
            for (Bytes word : command) {
                header('$', word.length());
                out.write(word.toByteArray());
                out.write(LINE_END);
            }
        }
        out.flush();
    }

    private void header(char kind, int size) throws IOException {
        out.write(kind);
        out.write(Integer.toString(size).getBytes(StandardCharsets.US_ASCII));
        out.write(LINE_END);
    }

    Reply read() throws IOException {
        try {
            RespValue value = stream.next();
            for (; value == null; value = stream.next()) {
                receive();
            }
            return replyOf(value);
        } catch (IllegalStateException _) {
            throw notResp();
        }
    }

    private static Reply replyOf(RespValue value) {
        return switch (value) {
            case RespValue.Text(String text) -> new Reply.Simple(text);
            case RespValue.Binary(FeedBytes bytes) ->
                    new Reply.Bulk(Bytes.wrap(bytes.toByteArray()));
            case RespValue.Int(long number) -> new Reply.Int(number);
            case RespValue.Nil _ -> Reply.NIL;
            case RespValue.Failure(String code, String message) ->
                    new Reply.Failure(message.isEmpty() ? code : code + " " + message);
            case RespValue.Items(List<RespValue> items) ->
                    new Reply.Sequence(items.stream().map(RespConnection::replyOf).toList());
            case RespValue.Push _ -> throw new IllegalStateException("RESP2 has no pushes");
        };
    }

    /// The line in front of a snapshot. Redis sends empty ones while it prepares that.
    String line() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = next(); next != '\n' || line.isEmpty(); next = next()) {
            if (line.length() == LINE_BYTES_MAX) {
                throw notResp();
            }
            if (next != '\r' && next != '\n') {
                line.append((char) next);
            }
        }
        return line.toString();
    }

    static long number(String digits) throws IOException {
        try {
            return Long.parseLong(digits);
        } catch (NumberFormatException _) {
            throw notResp();
        }
    }

    private static IOException notResp() {
        return new IOException("the reply is not in the Redis protocol");
    }

    private int next() throws IOException {
        byte[] one = new byte[1];
        readSome(one, 0, 1);
        return Byte.toUnsignedInt(one[0]);
    }

    /// Reads at least one byte that is not part of a reply, and returns how many.
    int readSome(byte[] target, int offset, int lengthMax) throws IOException {
        if (stream.available() == 0) {
            receive();
        }
        return stream.take(target, offset, lengthMax);
    }

    private void receive() throws IOException {
        int length = in.read(buffer);
        if (length < 0) {
            throw new EOFException("the server has closed the connection");
        }
        stream.add(buffer, length);
        receivedBytes += length;
    }

    /// Number of bytes that were read.
    long position() {
        return receivedBytes - stream.available();
    }

    /// Closes TCP directly: the farewell of TLS could wait for a server that does not read.
    @Override
    public void close() {
        try {
            transport.close();
        } catch (IOException _) {
            // all replies that matter were read
        }
    }
}
