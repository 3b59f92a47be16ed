package dev.quorate.internal.entities;

import dev.quorate.internal.rows.keyspace.EntityHead;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.internal.rows.keyspace.Keyspace;
import dev.quorate.internal.rows.keyspace.Rows;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/// The stored values of one machine outside a cluster, for a test.
public record TestedValues(EntityMachine machine) {
    private Map<EntityName, EntityHead> heads() {
        Map<EntityName, EntityHead> heads = new LinkedHashMap<>();
        Keyspace keys = machine.keyspace();
        keys.entities()
                .source()
                .scan(
                        keys.rows().entityFrom(0, Bytes.EMPTY),
                        keys.rows().entityFrom(VShardId.COUNT, Bytes.EMPTY),
                        (row, head) ->
                                heads.put(Rows.entityOf(row), EntityHead.decode(head)) == null);
        return heads;
    }

    /// The keys of a type.
    public List<String> keysOf(String type) {
        return heads().keySet().stream()
                .filter(name -> name.type().equals(type))
                .map(EntityName::key)
                .toList();
    }

    /// Passes on why the program cannot read a value, for each one that its backfills on JSON would
    /// not repair.
    public void check(Consumer<String> failures) {
        Keyspace keys = machine.keyspace();
        Handlers program = machine.handlers();
        heads().forEach((name, head) -> {
            if (StoredValue.areIn(name.type())) {
                StoredValue.visit(
                        name,
                        head,
                        keys.entities().source(),
                        keys.rows(),
                        value -> {
                            Optional.of(value.repaired(program).failureIn(program))
                                    .filter(failure -> !failure.isEmpty())
                                    .ifPresent(failures);
                            return true;
                        });
            }
        });
    }
}
