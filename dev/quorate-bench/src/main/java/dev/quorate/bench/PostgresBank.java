package dev.quorate.bench;

import static dev.quorate.bench.bank.BankLoad.ACCOUNTS;

import dev.quorate.bench.bank.BankLoad;
import dev.quorate.bench.bank.BankSystem;
import dev.quorate.bench.bank.CallTally;
import dev.quorate.bench.load.LoadResult;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/// The bank on PostgreSQL, with a connection for each thread. A transaction is one call of a stored
/// function, at `READ COMMITTED`.
final class PostgresBank implements BankSystem {
    private static final String SCHEMA =
            """
            CREATE TABLE account (id int PRIMARY KEY, balance bigint);
            CREATE TABLE hot (LIKE account INCLUDING ALL);
            CREATE TABLE teller (LIKE account INCLUDING ALL);
            CREATE TABLE branch (LIKE account INCLUDING ALL);
            CREATE TABLE history (account int, id bigserial, amount bigint, PRIMARY KEY (account, id));
            INSERT INTO account SELECT generate_series(0, %d - 1), 0;
            INSERT INTO hot VALUES (0, 0);
            INSERT INTO teller SELECT generate_series(0, %d - 1), 0;
            INSERT INTO branch SELECT generate_series(0, %d - 1), 0;
            CREATE FUNCTION transfer(payer int, payee int) RETURNS void LANGUAGE plpgsql AS $$ BEGIN
              UPDATE account SET balance = balance - 1 WHERE id = payer;
              UPDATE account SET balance = balance + 1 WHERE id = payee;
            END $$;
            CREATE FUNCTION deposit(owner int, by_teller int, at_branch int) RETURNS void LANGUAGE plpgsql AS $$ BEGIN
              UPDATE account SET balance = balance + 1 WHERE id = owner;
              INSERT INTO history (account, amount) VALUES (owner, 1);
              UPDATE teller SET balance = balance + 1 WHERE id = by_teller;
              UPDATE branch SET balance = balance + 1 WHERE id = at_branch;
            END $$;
            ANALYZE;
            """
                    .formatted(ACCOUNTS, BankLoad.TELLERS, BankLoad.BRANCHES);

    private final PostgresSessions sessions;
    private final CallTally tally = new CallTally();

    private PostgresBank(PostgresSessions sessions) {
        this.sessions = sessions;
    }

    static PostgresBank start() throws IOException {
        return new PostgresBank(PostgresSessions.start(SCHEMA));
    }

    String version() throws IOException {
        return sessions.version();
    }

    @Override
    public LoadResult measure(BankLoad load, Duration turn) {
        return tally.measure(load, turn, (call, thread) -> call(call, sessions.of(thread)));
    }

    private void call(BankLoad.Call call, Connection connection) throws SQLException {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        int number = random.nextInt(ACCOUNTS);
        switch (call) {
            case READ -> execute(connection, "SELECT balance FROM account WHERE id = ?", number);
            case UPDATE -> {
                tally.deposited(number);
                execute(
                        connection,
                        "UPDATE account SET balance = balance + 1 WHERE id = ? RETURNING balance",
                        number);
            }
            case HOT_KEY ->
                    execute(
                            connection,
                            "UPDATE hot SET balance = balance + 1 WHERE id = ? RETURNING balance",
                            0);
            // payers have the lower numbers, so transfers cannot deadlock
            case TRANSFER ->
                    execute(
                            connection,
                            "SELECT transfer(?, ?)",
                            number / 2,
                            random.nextInt(ACCOUNTS / 2, ACCOUNTS));
            case TPC_B -> {
                tally.deposited(number);
                execute(
                        connection,
                        "SELECT deposit(?, ?, ?)",
                        number,
                        random.nextInt(BankLoad.TELLERS),
                        random.nextInt(BankLoad.BRANCHES));
            }
            case MIXED, TRANSFERS, TRANSFER_IN_SLOT, LOCK ->
                    throw new IllegalArgumentException("no SQL for " + call);
        }
    }

    /// The driver keeps the statement prepared on the server.
    private static void execute(Connection connection, String sql, int... values)
            throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < values.length; i++) {
                statement.setInt(i + 1, values[i]);
            }
            statement.execute();
        }
    }

    @Override
    public String check() throws IOException {
        return tally.differenceFrom(
                new CallTally.Sums(
                        number("SELECT sum(balance) FROM account WHERE id < " + ACCOUNTS / 2),
                        number("SELECT sum(balance) FROM account WHERE id >= " + ACCOUNTS / 2),
                        number("SELECT balance FROM hot"),
                        number("SELECT sum(balance) FROM teller"),
                        number("SELECT sum(balance) FROM branch"),
                        number("SELECT count(*) FROM history"),
                        /* payers= */ 0,
                        /* payees= */ 0));
    }

    private long number(String query) throws IOException {
        try (Statement statement = sessions.of(0).createStatement();
                ResultSet found = statement.executeQuery(query)) {
            return found.next() ? found.getLong(1) : 0;
        } catch (SQLException failure) {
            throw new IOException(failure);
        }
    }

    @Override
    public void close() throws IOException {
        sessions.close();
    }
}
