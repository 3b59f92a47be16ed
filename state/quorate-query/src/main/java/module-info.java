import org.jspecify.annotations.NullMarked;

/// Writable tables, and the queries of all tables.
@NullMarked
module dev.quorate.tables {
    requires transitive dev.quorate.node;
    requires org.apache.datasketches_java;
    requires org.apache.lucene.analysis.common;
    requires org.apache.lucene.core;
    requires transitive org.locationtech.jts;
    requires org.slf4j;
    requires roaringbitmap;

    exports dev.quorate.tables;
    exports dev.quorate.tables.array;
    exports dev.quorate.tables.graph;
    exports dev.quorate.tables.relation;
    exports dev.quorate.tables.search;
    exports dev.quorate.tables.series;
    exports dev.quorate.tables.store;
    exports dev.quorate.internal.tables to
            dev.quorate.indexes;
    exports dev.quorate.internal.tables.relation to
            dev.quorate.indexes;
    exports dev.quorate.internal.tables.store to
            dev.quorate.indexes;
}
