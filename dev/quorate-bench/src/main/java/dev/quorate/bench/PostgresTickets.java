package dev.quorate.bench;

import dev.quorate.bench.load.LoadResult;
import dev.quorate.bench.load.LoadedSystem;
import dev.quorate.bench.tickets.TicketData;
import dev.quorate.bench.tickets.TicketLoad;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// The ticket system on PostgreSQL. It has no GIN index: a tenant's rows are few, and the index
/// would slow the mix down.
record PostgresTickets(PostgresSessions sessions, TicketData data)
        implements LoadedSystem<TicketLoad> {
    private static final String SELECT =
            "SELECT tenant, state, changed, text, note FROM ticket WHERE ";

    static PostgresTickets start(TicketData data) throws IOException {
        String schema =
                """
                CREATE TABLE ticket (key text PRIMARY KEY, tenant text, state text, changed bigint, text text, note text,
                    words tsvector GENERATED ALWAYS AS (to_tsvector('simple', text)) STORED);
                INSERT INTO ticket SELECT 'k' || n, 't' || mod(n, %1$d), states[1 + mod(n / %1$d, cardinality(states))], n,
                    'the ' || words[1 + mod(n / %1$d, cardinality(words))] || ' of room ' || n || ' does not work since monday',
                    repeat('x', %3$d)
                    FROM generate_series(0, %2$d - 1) n, string_to_array('%4$s', ' ') states, string_to_array('%5$s', ' ') words;
                CREATE INDEX ON ticket (tenant, changed DESC);
                CREATE INDEX ON ticket (tenant, state);
                """
                        .formatted(
                                data.tenants(),
                                data.tickets(),
                                data.noteBytes(),
                                String.join(" ", TicketData.STATES),
                                String.join(" ", TicketData.WORDS));
        return new PostgresTickets(PostgresSessions.start(schema, "VACUUM ANALYZE ticket"), data);
    }

    @Override
    public LoadResult measure(TicketLoad load, Duration turn) {
        return data.measure(load, turn, thread -> new Session(sessions.of(thread)));
    }

    private record Session(Connection connection) implements TicketData.Screens {
        @Override
        public int ticket(String key) throws SQLException {
            return rows(SELECT + "key = ?", key).size();
        }

        @Override
        public int page(String tenant) throws SQLException {
            return rows(
                            SELECT
                                    + "tenant = ? ORDER BY changed DESC LIMIT "
                                    + TicketData.PAGE_ROWS,
                            tenant)
                    .size();
        }

        @Override
        public int counts(String tenant) throws SQLException {
            return rows(
                            "SELECT state, count(*) FROM ticket WHERE tenant = ? GROUP BY state",
                            tenant)
                    .stream()
                    .mapToInt(row -> ((Long) row.getLast()).intValue())
                    .sum();
        }

        @Override
        public int search(String tenant, String word) throws SQLException {
            return rows(
                            SELECT
                                    + "tenant = ? AND words @@ plainto_tsquery('simple', ?) ORDER"
                                    + " BY ts_rank(words, plainto_tsquery('simple', ?)) DESC LIMIT "
                                    + TicketData.PAGE_ROWS,
                            tenant,
                            word,
                            word)
                    .size();
        }

        @Override
        public int write(String key, long changed) throws SQLException {
            return rows("UPDATE ticket SET changed = ? WHERE key = ? RETURNING true", changed, key)
                    .size();
        }

        /// The driver keeps the statement prepared on the server.
        private List<List<Object>> rows(String sql, Object... values) throws SQLException {
            try (PreparedStatement statement = connection.prepareStatement(sql)) {
                for (int i = 0; i < values.length; i++) {
                    statement.setObject(i + 1, values[i]);
                }
                List<List<Object>> rows = new ArrayList<>();
                try (ResultSet found = statement.executeQuery()) {
                    int width = found.getMetaData().getColumnCount();
                    while (found.next()) {
                        rows.add(new ArrayList<>(width));
                        for (int column = 1; column <= width; column++) {
                            rows.getLast().add(found.getObject(column));
                        }
                    }
                }
                return rows;
            }
        }
    }

    @Override
    public void close() throws IOException {
        sessions.close();
    }
}
