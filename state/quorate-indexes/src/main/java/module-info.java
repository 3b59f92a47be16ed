import org.jspecify.annotations.NullMarked;

/// Entities as tables, and their indexes.
@NullMarked
module dev.quorate.indexes {
    requires transitive dev.quorate.entities;
    requires transitive dev.quorate.tables;
    requires org.apache.lucene.core;
    requires org.locationtech.jts;
    requires org.slf4j;

    exports dev.quorate.indexes;
}
