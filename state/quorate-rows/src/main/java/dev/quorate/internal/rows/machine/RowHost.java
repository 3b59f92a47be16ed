package dev.quorate.internal.rows.machine;

import dev.quorate.api.StateMachineFactory;
import dev.quorate.internal.rows.keyspace.Keyspace;
import dev.quorate.query.QueryProvider;

/// A factory of [RowMachine]s whose rows another program can share.
public interface RowHost extends StateMachineFactory, QueryProvider {
    /// Where its rows are.
    RowStorage storage();

    /// Its own program.
    RowProgram program(Keyspace keys);
}
