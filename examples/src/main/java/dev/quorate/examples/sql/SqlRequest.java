package dev.quorate.examples.sql;

import dev.quorate.node.Json;
import dev.quorate.service.Codec;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import dev.quorate.types.VShardId;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// The commands and the query of a [SqliteEngine].
sealed interface SqlRequest {
    Codec<SqlRequest> FORMAT = Json.codec(SqlRequest.class);

    /// Inserts or replaces a row. The values are those of one version's columns, the primary key
    /// first.
    record Put(String table, long version, List<String> values) implements SqlRequest {}

    record Delete(String table, String key) implements SqlRequest {}

    /// Removes the cells of a dropped column.
    record Clear(String table, String field, List<Integer> vshards) implements SqlRequest {}

    record Get(String table, String key) implements SqlRequest {}

    default byte[] encode() {
        return FORMAT.encode(this).toByteArray();
    }

    /// The key of a row, which also decides its vShard.
    static byte[] keyOf(String table, String primaryKey) {
        return (table + "/" + primaryKey).getBytes(StandardCharsets.UTF_8);
    }

    static List<VShardId> vshardsOf(Bytes request) {
        return switch (FORMAT.decode(request)) {
            case Put put -> List.of(KeySlot.vshardOf(keyOf(put.table, put.values.getFirst())));
            case Delete(String table, String key) -> List.of(KeySlot.vshardOf(keyOf(table, key)));
            case Get(String table, String key) -> List.of(KeySlot.vshardOf(keyOf(table, key)));
            case Clear clear -> clear.vshards.stream().map(VShardId::new).toList();
        };
    }
}
