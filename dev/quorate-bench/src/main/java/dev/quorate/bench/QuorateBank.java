package dev.quorate.bench;

import dev.quorate.bench.bank.BankClient;
import dev.quorate.bench.bank.BankLoad;
import dev.quorate.bench.bank.BankNode;
import dev.quorate.bench.bank.BankSystem;
import dev.quorate.bench.load.LoadResult;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// The bank on one build of Quorate.
record QuorateBank(ApplicationProcesses<BankLoad> processes) implements BankSystem {
    static QuorateBank start(QuorateBuild build, Path directory, boolean isSpread)
            throws IOException {
        return new QuorateBank(
                ApplicationProcesses.start(
                        build,
                        new ApplicationProcesses.Application(
                                BankNode.class, BankClient.class, List.of()),
                        directory,
                        isSpread));
    }

    @Override
    public LoadResult measure(BankLoad load, Duration turn) throws IOException {
        return processes.measure(load, turn);
    }

    @Override
    public String check() throws IOException {
        return processes.ask(BankClient.CHECK);
    }

    @Override
    public void close() {
        processes.close();
    }
}
