package dev.quorate.app.recorded;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.zip.CRC32;

/// A Redis connection on loopback that prints each reply as one line, and follows `MOVED`.
final class StoreSession implements AutoCloseable {
    private static final int LINE_LENGTH_MAX = 1000;

    private Socket socket;
    private InputStream in;

    StoreSession(int port) throws IOException {
        socket = connect(port);
        in = new BufferedInputStream(socket.getInputStream());
    }

    private static Socket connect(int port) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(120_000);
        return socket;
    }

    /// Sends a command whose words are separated by spaces.
    String call(String command) throws IOException {
        return call(List.of(command.split(" ", -1)));
    }

    /// Sends a command; each character is one byte. A long reply is replaced by its checksum.
    ///
    /// @throws IOException also if the reply contains an error
    String call(List<String> words) throws IOException {
        StringBuilder request = new StringBuilder("*" + words.size() + "\r\n");
        words.forEach(word -> request.append("$" + word.length() + "\r\n" + word + "\r\n"));
        socket.getOutputStream().write(request.toString().getBytes(ISO_8859_1));
        String reply = reply();
        if (reply.startsWith("-MOVED")) {
            socket.close();
            socket = connect(Integer.parseInt(reply.substring(reply.lastIndexOf(':') + 1)));
            in = new BufferedInputStream(socket.getInputStream());
            return call(words);
        }
        if (reply.length() <= LINE_LENGTH_MAX) {
            return reply;
        }
        CRC32 checksum = new CRC32();
        checksum.update(reply.getBytes(ISO_8859_1));
        return reply.length() + " characters with CRC-32 " + checksum.getValue();
    }

    private String reply() throws IOException {
        StringBuilder header = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new IOException("the node has closed the connection");
            }
            header.append((char) next);
        }
        String line = header.toString().strip();
        if (line.startsWith("-") && !line.startsWith("-MOVED")) {
            throw new IOException(line);
        }
        if (!line.startsWith("$") && !line.startsWith("*")) {
            return line;
        }
        int count = Integer.parseInt(line.substring(1));
        if (count < 0) {
            return "nil";
        }
        if (line.startsWith("$")) {
            return new String(in.readNBytes(count + 2), 0, count, ISO_8859_1)
                    .chars()
                    .mapToObj(c -> c < ' ' || c > '~' ? "\\x%02x".formatted(c) : "" + (char) c)
                    .collect(Collectors.joining("", "\"", "\""));
        }
        List<String> elements = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            elements.add(reply());
        }
        return elements.toString();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
