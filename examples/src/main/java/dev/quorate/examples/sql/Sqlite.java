package dev.quorate.examples.sql;

import dev.quorate.api.StorageFull;
import dev.quorate.types.Bytes;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteErrorCode;

/// A connection to SQLite that is always in a transaction, with prepared statements.
final class Sqlite implements AutoCloseable {
    private final Connection connection;
    private final Map<String, PreparedStatement> statements = new HashMap<>();

    /// Takes a row of a result, and returns whether to continue.
    interface Reader {
        boolean row(ResultSet row) throws SQLException;
    }

    private interface Work<T> {
        T run() throws SQLException;
    }

    Sqlite(Path file) {
        SQLiteConfig config = new SQLiteConfig();
        config.setJournalMode(SQLiteConfig.JournalMode.WAL); // views do not block the writer
        config.setSynchronous(SQLiteConfig.SynchronousMode.FULL);
        config.setGetGeneratedKeys(false);
        connection = unchecked(() -> config.createConnection("jdbc:sqlite:" + file.toUri()));
        run("begin");
    }

    /// Returns the number of changed rows.
    int run(String sql, Object... values) {
        return unchecked(() -> bound(sql, values).executeUpdate());
    }

    void each(String sql, Reader reader, Object... values) {
        unchecked(() -> {
            try (ResultSet rows = bound(sql, values).executeQuery()) {
                boolean goesOn = true;
                while (goesOn && rows.next()) {
                    goesOn = reader.row(rows);
                }
                return goesOn;
            }
        });
    }

    /// The first column of the first row; empty if there is none.
    String first(String sql, Object... values) {
        List<String> found = new ArrayList<>();
        each(sql, row -> !found.add(row.getString(1)), values);
        return found.isEmpty() ? "" : found.getFirst();
    }

    void commit() {
        run("commit");
        run("begin");
    }

    private PreparedStatement bound(String sql, Object[] values) throws SQLException {
        PreparedStatement statement =
                statements.computeIfAbsent(
                        sql, _ -> unchecked(() -> connection.prepareStatement(sql)));
        for (int i = 0; i < values.length; i++) {
            statement.setObject(
                    i + 1, values[i] instanceof Bytes bytes ? bytes.toByteArray() : values[i]);
        }
        return statement;
    }

    /// Discards what is not committed.
    @Override
    public void close() {
        unchecked(() -> {
            connection.close();
            return connection;
        });
    }

    private static <T> T unchecked(Work<T> work) {
        try {
            return work.run();
        } catch (SQLException failure) {
            throw failure.getErrorCode() == SQLiteErrorCode.SQLITE_FULL.code
                    ? new StorageFull(String.valueOf(failure.getMessage()), failure)
                    : new IllegalStateException(failure);
        }
    }
}
