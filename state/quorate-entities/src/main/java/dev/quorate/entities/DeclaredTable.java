package dev.quorate.entities;

import dev.quorate.internal.entities.TableHost;
import dev.quorate.internal.entity.EntityType;
import java.util.List;
import java.util.Map;

/// A table of entities, for [Entities#with]. `EntityTable` in `quorate-indexes` implements it, so
/// that applications without queries need no Lucene.
public interface DeclaredTable {
    /// Checks all tables of a program against its types, and hosts them for one run of a node.
    TableHost host(List<DeclaredTable> all, Map<String, EntityType> types);
}
