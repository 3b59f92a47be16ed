package dev.quorate.bench.bank;

import java.io.IOException;
import java.time.Duration;

/// One system with the accounts of the benchmark.
public interface BankSystem extends AutoCloseable {
    /// The result of one load.
    record Turn(double callsPerSecond, double p99Millis) {
        /// Reads what [#toString] has written.
        public static Turn parse(String text) {
            String[] words = text.split(" ", 2);
            return new Turn(Double.parseDouble(words[0]), Double.parseDouble(words[1]));
        }

        @Override
        public String toString() {
            return callsPerSecond + " " + p99Millis;
        }
    }

    /// Runs a load.
    Turn measure(BankLoad load, Duration turn) throws IOException;

    /// Compares the balances with the calls that have succeeded.
    ///
    /// @return empty if they agree; otherwise the difference
    String check() throws IOException;

    @Override
    void close() throws IOException;
}
