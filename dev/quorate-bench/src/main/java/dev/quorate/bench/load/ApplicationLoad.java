package dev.quorate.bench.load;

/// What a benchmark measures: some threads that repeat a call.
public interface ApplicationLoad {
    /// The most threads of a load.
    int THREADS_MAX = 64;

    String label();

    int threads();

    /// Whether a SQL database has a counterpart.
    default boolean isSql() {
        return true;
    }
}
