package dev.quorate.bench;

import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/// Where one member of each system runs.
///
/// @param launcher the words that run a command there
record BenchHost(String address, List<String> launcher) {
    static final int MEMBERS = 3;

    /// All members in the network of the benchmark itself.
    static final List<BenchHost> LOOPBACK =
            Collections.nCopies(MEMBERS, new BenchHost("127.0.0.1", List.of()));

    /// The command line that runs a program on this host. The program keeps the process id.
    List<String> command(List<String> program) {
        return Stream.concat(launcher.stream(), program.stream()).toList();
    }

    String at(int port) {
        return address + ":" + port;
    }
}
