package dev.quorate.bench.bank;

import dev.quorate.bench.load.LoadedSystem;
import java.io.IOException;

/// One system with the accounts of the benchmark.
public interface BankSystem extends LoadedSystem<BankLoad> {

    /// Compares the balances with the calls that have succeeded.
    ///
    /// @return empty if they agree; otherwise the difference
    String check() throws IOException;
}
