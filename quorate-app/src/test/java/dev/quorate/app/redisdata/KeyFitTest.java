package dev.quorate.app.redisdata;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.kv.rdb.RdbKey;
import dev.quorate.internal.kv.rdb.RdbValue;
import dev.quorate.internal.types.Limits;
import dev.quorate.kv.command.Database;
import dev.quorate.types.Bytes;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/// The dry run has the limits of a node.
class KeyFitTest {
    private static final Bytes SHORT = Bytes.utf8("k");
    private static final RdbValue TEXT = new RdbValue.Text(SHORT);

    private static RdbKey key(int database, Bytes name, RdbValue value) {
        return new RdbKey(database, name, RdbKey.NEVER, value);
    }

    private static void hasLimit(int bytes, Function<Bytes, RdbKey> key) {
        assertThat(KeyFit.problem(key.apply(Bytes.wrap(new byte[bytes])))).isNull();
        assertThat(KeyFit.problem(key.apply(Bytes.wrap(new byte[bytes + 1])))).isNotNull();
    }

    @Test
    void everyKindOfNameHasItsLimit() {
        hasLimit(Limits.KEY_BYTES_MAX, name -> key(0, name, TEXT));
        hasLimit(Limits.KEY_BYTES_MAX - 13, name -> key(1, name, TEXT));
        hasLimit(
                Limits.KEY_BYTES_MAX,
                name ->
                        key(
                                0,
                                SHORT,
                                new RdbValue.Fields(List.of(new RdbValue.Field(name, SHORT)))));
        RdbValue.EntryId zero = RdbValue.EntryId.ZERO;
        hasLimit(
                Limits.MEMBER_BYTES_MAX,
                name ->
                        key(
                                0,
                                SHORT,
                                new RdbValue.Entries(
                                        List.of(),
                                        zero,
                                        zero,
                                        0,
                                        List.of(new RdbValue.Group(name, zero, 0, List.of())))));
    }

    @Test
    void reservedNamesDoNotFitIntoTheFirstDatabase() {
        Bytes reserved = new Database(1).stored(SHORT);
        assertThat(KeyFit.problem(key(0, reserved, TEXT))).isNotNull();
        assertThat(KeyFit.problem(key(2, reserved, TEXT))).isNull();
    }
}
