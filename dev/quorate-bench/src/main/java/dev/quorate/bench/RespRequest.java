package dev.quorate.bench;

import dev.quorate.internal.client.resp.RespStream;
import dev.quorate.internal.client.resp.RespValue;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// Sends one request of the Redis protocol and reads the reply.
final class RespRequest {
    private static final int TIMEOUT_MILLIS = 5_000;

    private RespRequest() {}

    /// Connects, sends a command and waits for its reply.
    ///
    /// @param address `host:port` of the server
    /// @param command its words, separated by spaces
    static RespValue send(String address, String command) throws IOException {
        try (Socket socket = new Socket()) {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.connect(address(address), TIMEOUT_MILLIS);
            socket.getOutputStream().write((command + "\r\n").getBytes(StandardCharsets.US_ASCII));
            return new ReplyReader(socket.getInputStream()).next();
        }
    }

    static InetSocketAddress address(String hostAndPort) {
        int colon = hostAndPort.lastIndexOf(':');
        return new InetSocketAddress(
                hostAndPort.substring(0, colon),
                Integer.parseInt(hostAndPort.substring(colon + 1)));
    }

    /// Reads the replies of one connection.
    static final class ReplyReader {
        private final InputStream in;
        private final RespStream stream = new RespStream();
        private final byte[] buffer = new byte[8 << 10];

        ReplyReader(InputStream in) {
            this.in = in;
        }

        /// Waits for the next reply.
        ///
        /// @throws RefusedRequest if it is an error, or a list with one, as from `EXEC`
        RespValue next() throws IOException {
            RespValue reply;
            try {
                for (reply = stream.next(); reply == null; reply = stream.next()) {
                    int length = in.read(buffer);
                    if (length < 0) {
                        throw new IOException("the node closed the connection");
                    }
                    stream.add(buffer, length);
                }
            } catch (IllegalStateException notResp) {
                throw new IOException(notResp.getMessage(), notResp);
            }
            for (RespValue one :
                    reply instanceof RespValue.Items ? reply.items() : List.of(reply)) {
                if (one instanceof RespValue.Failure(String code, String message)) {
                    throw new RefusedRequest(code + " " + message);
                }
            }
            return reply;
        }

        /// Whether bytes have arrived that [#next] has not returned.
        boolean hasMore() throws IOException {
            return stream.available() + in.available() > 0;
        }
    }
}
