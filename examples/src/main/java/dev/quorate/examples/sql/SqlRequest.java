package dev.quorate.examples.sql;

import dev.quorate.node.Json;
import dev.quorate.service.Codec;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import dev.quorate.types.VShardId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/// The commands and the query of a [SqliteEngine]. Their vShards precede their JSON, because the
/// router runs several times for each.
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
        List<Integer> vshards =
                switch (this) {
                    case Put put -> vshardOf(put.table, put.values.getFirst());
                    case Delete(String table, String key) -> vshardOf(table, key);
                    case Get(String table, String key) -> vshardOf(table, key);
                    case Clear clear -> clear.vshards;
                };
        byte[] json = FORMAT.encode(this).toByteArray();
        ByteBuffer out = ByteBuffer.allocate(Short.BYTES * (1 + vshards.size()) + json.length);
        out.putShort((short) vshards.size());
        vshards.forEach(one -> out.putShort(one.shortValue()));
        return out.put(json).array();
    }

    static SqlRequest decode(Bytes request) {
        int header = Short.BYTES * (1 + request.asBuffer().getShort());
        return FORMAT.decode(request.slice(header, request.length()));
    }

    /// The key of a row, which also decides its vShard.
    static byte[] keyOf(String table, String primaryKey) {
        return (table + "/" + primaryKey).getBytes(StandardCharsets.UTF_8);
    }

    private static List<Integer> vshardOf(String table, String primaryKey) {
        return List.of(KeySlot.vshardOf(keyOf(table, primaryKey)).value());
    }

    static List<VShardId> vshardsOf(Bytes request) {
        ByteBuffer in = request.asBuffer();
        return Stream.generate(() -> new VShardId(in.getShort())).limit(in.getShort()).toList();
    }
}
