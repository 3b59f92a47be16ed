package dev.quorate.peers;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Not a consensus protocol: the least work that replication needs on this machine. Leaders are
/// fixed and logs never repaired. Each member has one thread for all groups, one log file, forced
/// once per batch, and one unencrypted connection to each other member. A payload counts as written
/// when two members have forced it.
final class Yardstick implements PeerSystem {
    private final List<YardstickMember> members = new ArrayList<>();

    private Yardstick() {}

    static PeerSystem start(Setup setup) throws IOException {
        Yardstick system = new Yardstick();
        for (int member = 0; member < Setup.MEMBERS; member++) {
            system.members.add(new YardstickMember(member, setup.groups(), setup.member(member)));
        }
        for (YardstickMember from : system.members) {
            for (YardstickMember to : system.members) {
                if (from.id() < to.id()) {
                    connect(from, to);
                }
            }
        }
        system.members.forEach(YardstickMember::start);
        return system;
    }

    private static void connect(YardstickMember one, YardstickMember other) throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Socket dialled = new Socket(InetAddress.getLoopbackAddress(), server.getLocalPort());
            Socket accepted = server.accept();
            dialled.setTcpNoDelay(true);
            accepted.setTcpNoDelay(true);
            one.connected(other.id(), dialled);
            other.connected(one.id(), accepted);
        }
    }

    @Override
    public void write(int group, byte[] payload, Consumer<@Nullable Throwable> done) {
        members.get(YardstickMember.leaderOf(group)).write(group, payload, done);
    }

    @Override
    public void close() throws IOException {
        for (YardstickMember member : members) {
            member.close();
        }
    }
}
