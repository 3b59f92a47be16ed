package dev.quorate.bench.bank;

import java.io.IOException;
import java.time.Duration;

/// One system with the accounts of the benchmark.
public interface BankSystem extends AutoCloseable {
    /// Runs a load, and returns its calls per second.
    double measure(BankLoad load, Duration turn) throws IOException;

    /// Compares the balances with the calls that have succeeded.
    ///
    /// @return empty if they agree; otherwise the difference
    String check() throws IOException;

    @Override
    void close() throws IOException;
}
