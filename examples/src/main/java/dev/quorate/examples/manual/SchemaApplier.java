package dev.quorate.examples.manual;

import dev.quorate.metadata.CatalogHistory;
import dev.quorate.metadata.CommittedEntry;
import dev.quorate.metadata.MetadataApplier;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataState;
import dev.quorate.node.Quorate;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// The DDL statements of a cluster, in their order. A checkpoint has one statement in each line.
final class SchemaApplier implements MetadataApplier {
    private final List<String> statements = new ArrayList<>();

    @Override
    public synchronized void install(MetadataState state) {
        CatalogHistory catalog = state.view().catalog();
        statements.clear();
        statements.addAll(catalog.checkpoint().toUtf8().lines().toList());
        catalog.entriesAfter(catalog.begins()).forEach(this::execute);
    }

    @Override
    public synchronized long apply(List<CommittedEntry> entries) {
        entries.forEach(this::execute);
        return entries.getLast().index();
    }

    private void execute(CommittedEntry entry) {
        for (MetadataEntry change : entry.changes()) {
            switch (change) {
                case MetadataEntry.CatalogDdl ddl -> statements.add(ddl.payload().toUtf8());
                case MetadataEntry.CatalogDdlAudited ddl -> statements.add(ddl.payload().toUtf8());
                default -> {}
            }
        }
    }

    synchronized List<String> statements() {
        return List.copyOf(statements);
    }

    static long publish(Quorate node, String ddl) throws InterruptedException {
        long index = node.catalog().propose(ddl.getBytes(StandardCharsets.UTF_8));
        if (!node.metadata().awaitAppliedOnAllNodes(index, Duration.ofSeconds(30))) {
            throw new IllegalStateException("not yet on " + node.metadata().nodesBehind(index));
        }
        return index;
    }
}
