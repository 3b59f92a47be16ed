import org.jspecify.annotations.NullMarked;

/// Replicated rows in RocksDB or memory. Its API lets an application bring its own storage engine.
@NullMarked
module dev.quorate.rows {
    requires transitive dev.quorate.backup;
    requires org.slf4j;
    requires rocksdbjni;

    exports dev.quorate.engine;
    exports dev.quorate.internal.engine to
            dev.quorate.kvsim;
    exports dev.quorate.internal.rows.engine to
            dev.quorate.entities,
            dev.quorate.indexes,
            dev.quorate.kv,
            dev.quorate.kvsim,
            quorate.app;
    exports dev.quorate.internal.rows.fetch to
            dev.quorate.entities,
            dev.quorate.kv;
    exports dev.quorate.internal.rows.keyspace to
            dev.quorate.entities,
            dev.quorate.indexes,
            dev.quorate.kv,
            dev.quorate.kvsim;
    exports dev.quorate.internal.rows.machine to
            dev.quorate.entities,
            dev.quorate.indexes,
            dev.quorate.kv,
            dev.quorate.kvsim,
            quorate.app;
    exports dev.quorate.internal.rows.transfer to
            dev.quorate.entities,
            dev.quorate.kv,
            dev.quorate.kvsim;

    provides dev.quorate.internal.backups.feed.ChangeDecoder with
            dev.quorate.internal.rows.changes.RowDecoder;
}
