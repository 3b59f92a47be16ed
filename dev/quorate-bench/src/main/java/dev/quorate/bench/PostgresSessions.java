package dev.quorate.bench;

import dev.quorate.bench.load.ApplicationLoad;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/// PostgreSQL with two standbys, and a connection for each thread of a load.
final class PostgresSessions implements AutoCloseable {
    private final PostgresServers servers;
    private final List<Connection> connections = new ArrayList<>();
    private boolean isClosed;

    private PostgresSessions(PostgresServers servers) {
        this.servers = servers;
    }

    /// Starts the servers, and runs some statements.
    static PostgresSessions start(String... statements) throws IOException {
        PostgresSessions sessions = new PostgresSessions(PostgresServers.start());
        try {
            while (sessions.connections.size() < ApplicationLoad.THREADS_MAX) {
                sessions.connections.add(sessions.servers.connect());
            }
            try (Statement statement = sessions.of(0).createStatement()) {
                for (String sql : statements) {
                    statement.execute(sql);
                }
            }
            return sessions;
        } catch (SQLException failure) {
            sessions.close();
            throw new IOException(failure);
        }
    }

    Connection of(int thread) {
        return connections.get(thread);
    }

    String version() throws IOException {
        try {
            return of(0).getMetaData().getDatabaseProductVersion().split(" ", -1)[0];
        } catch (SQLException failure) {
            throw new IOException(failure);
        }
    }

    /// Harmless when repeated.
    @Override
    public void close() throws IOException {
        if (isClosed) {
            return;
        }
        isClosed = true;
        try (servers) {
            for (Connection connection : connections) {
                connection.close();
            }
        } catch (SQLException failure) {
            throw new IOException(failure);
        }
    }
}
