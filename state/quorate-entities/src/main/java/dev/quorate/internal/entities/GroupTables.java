package dev.quorate.internal.entities;

import dev.quorate.api.StateScan;
import dev.quorate.internal.rows.engine.EngineReference;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.internal.rows.keyspace.KeyMarks;
import dev.quorate.internal.rows.keyspace.RowObserver;
import dev.quorate.internal.rows.machine.FrozenRows;
import dev.quorate.internal.views.LastWrites;
import java.util.Set;
import java.util.function.Supplier;

/// The tables of entities in one replica. Its lane calls the methods, of which none waits or fails
/// (rule X1).
public interface GroupTables extends RowObserver {
    /// What they need from the machine, on its lane.
    interface Source {
        /// Marks the changes of some types from now on; called once at most.
        KeyMarks mark(Set<String> types);

        FrozenRows freeze();

        /// The engine of the rows, without the group's buffer; the caller closes the reference.
        EngineReference engine();

        /// A query could not read an entity. Any thread.
        void suspect(EntityName entity);

        /// The number of stored entities of a type. Any thread.
        long count(String type);
    }

    /// A batch has ended, and the rows that were observed belong to entries up to this one.
    void applied(long index);

    /// See [dev.quorate.internal.effect.EffectEvaluator#share].
    void share(int groups);

    /// A snapshot has replaced the rows.
    void restored();

    /// The rows and their marks are durable up to an entry.
    void durable(long index);

    /// Opens a view of the entities, and adds the tables to it.
    FrozenEntities view(Supplier<FrozenEntities> opener);

    /// Adds the tables to the present entities for one bounded query, and takes them over.
    FrozenEntities onLane(FrozenEntities entities, LaneRows lane);

    /// Adds the comparison of the indexes with their rows to a scan that was just opened.
    StateScan scan(StateScan rows);

    LastWrites lastWrites();

    /// Lets the files of the indexes drop the entities that were removed before the first call for
    /// this purge. It must be repeated after later entries.
    ///
    /// @return whether they have
    boolean purge(Object purge);

    /// Ends the work; harmless when repeated.
    ///
    /// @param removes whether the indexes are deleted
    void close(boolean removes);
}
