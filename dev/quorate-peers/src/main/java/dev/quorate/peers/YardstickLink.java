package dev.quorate.peers;

import dev.quorate.peers.YardstickMember.Ack;
import dev.quorate.peers.YardstickMember.Item;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/// One end of a connection between two members of the [Yardstick]. Messages that wait together are
/// sent with one system call.
final class YardstickLink {
    private static final int BUFFER_BYTES = 64 << 10;

    private final Socket socket;
    private final Receiver receiver;
    private final BlockingQueue<Message> queue = new LinkedBlockingQueue<>();

    private record Message(List<Item> items, List<Ack> acks) {}

    /// Receives the messages of the other end.
    interface Receiver {
        void received(List<Item> items, List<Ack> acks);
    }

    YardstickLink(Socket socket, Receiver receiver) {
        this.socket = socket;
        this.receiver = receiver;
        Thread.ofPlatform().daemon().start(this::write);
        Thread.ofPlatform().daemon().start(this::read);
    }

    void send(List<Item> items, List<Ack> acks) {
        queue.add(new Message(items, acks));
    }

    private void write() {
        try (DataOutputStream out =
                new DataOutputStream(
                        new BufferedOutputStream(socket.getOutputStream(), BUFFER_BYTES))) {
            while (true) {
                for (Message next = queue.take(); next != null; next = queue.poll()) {
                    write(out, next);
                }
                out.flush();
            }
        } catch (IOException | InterruptedException e) {
            Thread.currentThread().interrupt(); // closed
        }
    }

    private static void write(DataOutputStream out, Message message) throws IOException {
        out.writeInt(message.items().size());
        out.writeInt(message.acks().size());
        for (Item item : message.items()) {
            out.writeInt(item.group());
            out.writeLong(item.index());
            out.writeInt(item.payload().length);
            out.write(item.payload());
        }
        for (Ack ack : message.acks()) {
            out.writeInt(ack.group());
            out.writeLong(ack.index());
        }
    }

    private void read() {
        try (DataInputStream in =
                new DataInputStream(
                        new BufferedInputStream(socket.getInputStream(), BUFFER_BYTES))) {
            while (true) {
                int itemCount = in.readInt();
                int ackCount = in.readInt();
                List<Item> items = new ArrayList<>(itemCount);
                for (int i = 0; i < itemCount; i++) {
                    int group = in.readInt();
                    long index = in.readLong();
                    items.add(new Item(group, index, in.readNBytes(in.readInt())));
                }
                List<Ack> acks = new ArrayList<>(ackCount);
                for (int i = 0; i < ackCount; i++) {
                    acks.add(new Ack(in.readInt(), in.readLong()));
                }
                receiver.received(items, acks);
            }
        } catch (IOException e) {
            Thread.currentThread().interrupt(); // closed
        }
    }

    void close() throws IOException {
        socket.close();
    }
}
