package dev.quorate.internal.rows.keyspace;

import dev.quorate.internal.read.ExportRequest;
import dev.quorate.internal.rows.engine.Engine;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import dev.quorate.types.VShardId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Layout of one group's rows.
///
/// ```text
/// group:8  0                                               head:       version:1 generation:8
/// group:8  0  number:8                                     marks:      see KeyMarks
/// group:8  0  255  name                                    indexes:    see TermLayout
/// group:8  1  generation:8  0                              status:     version:1 index:8 stamp:8
///                                                                      keys:8
/// group:8  1  generation:8  0  1                           sweep due:  stamp:8
/// group:8  1  generation:8  0  2  vshard:2  hash:6         watched:    version:8 registered:8
/// group:8  1  generation:8  0  3  database:1               count:      keys:8
/// group:8  1  generation:8  0  4  type                     size:       entities:8 bytes:8
/// group:8  1  generation:8  0  5  vshard:2                 revisions:  16 × revision:8
/// group:8  1  generation:8  0  6                           marker:     index:8 history:1
/// group:8  1  generation:8  0  7  number:4                 part:       revision:8 bytes
/// group:8  1  generation:8  1  vshard:2  key               data:       kind:1 expiry:8 value
/// group:8  1  generation:8  2  expiry:8  vshard:2  key     expiry:     (empty)
/// group:8  1  generation:8  3  name                        remembered: result
/// group:8  1  generation:8  4  vshard:2  stamp:8  name     element of a collection: value
/// group:8  1  generation:8  5  vshard:2  stamp:8  start    removed collection, or a part of one,
///                                                          whose elements remain: (empty)
/// group:8  1  generation:8  6  vshard:2  type 0 key        entity:     see EntityHead
/// group:8  1  generation:8  7  slot:2  time:8  type 0 key  timer:      (empty)
/// group:8  1  generation:8  7  16384:2  type 0  as a timer  attempt:    (empty)
/// group:8  2  name                                         recording:  see StoredRecording
/// ```
///
/// The group comes first, so that a command in the wrong group's log cannot change rows of another
/// group: the rows of each group depend on its own log only. Rows of other generations than the one
/// in the head row are ignored: a snapshot is loaded under a new generation, and a change of the
/// head row makes it the current state (rule R4). Within a generation the rows of a vShard are one
/// sorted range.
public final class Rows {
    private static final byte HEAD = 0;
    private static final byte GENERATIONS = 1;
    private static final byte RECORDING = 2;

    private static final byte INDEXES = -1;

    private static final byte STATUS = 0;
    private static final byte DATA = ExportRequest.KEY_ROW;
    private static final byte EXPIRY = 2;
    private static final byte REMEMBERED = 3;
    private static final byte FIELD = 4;

    /// Kind of the marks of removed elements that still have rows.
    public static final byte REMAINS = 5;

    /// Kind of the heads of entities.
    public static final byte ENTITY = ExportRequest.ENTITY_ROW;

    private static final byte TIMER = 7;

    /// Kinds of rows that move with their vShard.
    public static final List<Byte> SHARD_KINDS = List.of(DATA, FIELD, REMAINS, ENTITY);

    private static final int GENERATION_BYTES = 2 * Long.BYTES + 1;
    private static final int PREFIX_BYTES = GENERATION_BYTES + 1;
    private static final int VSHARD_BYTES = 2;

    private final long group;
    private final long generation;

    public Rows(GroupId group, long generation) {
        this.group = group.value();
        this.generation = generation;
    }

    /// Row with the current generation of a group.
    static Bytes head(GroupId group) {
        return finish(ByteBuffer.allocate(Long.BYTES + 1).putLong(group.value()).put(HEAD));
    }

    /// Start of a group's generations.
    public static Bytes generations(GroupId group) {
        return finish(ByteBuffer.allocate(Long.BYTES + 1).putLong(group.value()).put(GENERATIONS));
    }

    /// Start of the changes that a replica keeps for the archive, and end of its generations. They
    /// are no part of the replicated state.
    public static Bytes recording(GroupId group) {
        return finish(ByteBuffer.allocate(Long.BYTES + 1).putLong(group.value()).put(RECORDING));
    }

    /// A row with marks of changed entities, which are no part of the replicated state either. They
    /// precede the generations.
    static Bytes marks(GroupId group, long number) {
        return finish(
                ByteBuffer.allocate(2 * Long.BYTES + 1)
                        .putLong(group.value())
                        .put(HEAD)
                        .putLong(number));
    }

    /// Start of the rows of a replica's ordered indexes, which follow the marks and are as local.
    /// They end at [#indexesEnd].
    public static Bytes indexes(GroupId group) {
        return finish(
                ByteBuffer.allocate(Long.BYTES + 2).putLong(group.value()).put(HEAD).put(INDEXES));
    }

    /// End of [#indexes]. The saved changes for watches follow.
    public static Bytes indexesEnd(GroupId group) {
        return finish(
                ByteBuffer.allocate(Long.BYTES + 2)
                        .putLong(group.value())
                        .put(HEAD)
                        .put((byte) (INDEXES + 1)));
    }

    /// Start of a group's rows.
    static Bytes first(GroupId group) {
        return first(group.value());
    }

    /// End of a group's rows.
    public static Bytes end(GroupId group) {
        return first(group.value() + 1);
    }

    /// Start of the rows of the first group whose number is at least `group`.
    static Bytes first(long group) {
        return Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(group).array());
    }

    /// Group of a row.
    static long groupOf(Bytes row) {
        return row.asBuffer().getLong();
    }

    /// Generation of a row that lies after [#generations].
    static long generationOf(Bytes row) {
        return row.longAt(Long.BYTES + 1);
    }

    /// Generation of these rows.
    long generation() {
        return generation;
    }

    /// Start of the rows of this generation.
    public Bytes first() {
        return generationStart(generation);
    }

    /// End of the rows of this generation, and start of the next.
    public Bytes end() {
        return generationStart(generation + 1);
    }

    private Bytes generationStart(long number) {
        return finish(
                ByteBuffer.allocate(GENERATION_BYTES)
                        .putLong(group)
                        .put(GENERATIONS)
                        .putLong(number));
    }

    /// A row's key without group and generation: the same on every replica.
    public static Bytes suffix(Bytes row) {
        return end(row, GENERATION_BYTES);
    }

    /// A row's key in this generation.
    ///
    /// @throws IllegalArgumentException if the suffix is invalid
    public Bytes withSuffix(Bytes suffix) {
        if (suffix.isEmpty() || suffix.at(0) < STATUS || suffix.at(0) > TIMER) {
            throw new IllegalArgumentException("unknown kind of row");
        }
        ByteBuffer row = ByteBuffer.allocate(GENERATION_BYTES + suffix.length());
        row.putLong(group).put(GENERATIONS).putLong(generation);
        suffix.writeTo(row);
        return finish(row);
    }

    public Bytes status() {
        return finish(begin(STATUS, 0));
    }

    public Bytes data(Bytes key) {
        ByteBuffer row = begin(DATA, VSHARD_BYTES + key.length());
        putKey(row, key);
        return finish(row);
    }

    /// Start of the data rows of a vShard from a key on.
    public Bytes dataFrom(int vshard, Bytes key) {
        ByteBuffer row = begin(DATA, VSHARD_BYTES + key.length());
        row.putShort((short) vshard);
        key.writeTo(row);
        return finish(row);
    }

    /// Start of the rows of a kind of which each belongs to a vShard ([#SHARD_KINDS]).
    public Bytes shardFrom(byte kind, int vshard) {
        return finish(begin(kind, VSHARD_BYTES).putShort((short) vshard));
    }

    /// Approximate sizes of the rows that belong to vShards; empty if the engine does not know
    /// them.
    public List<Long> sizes(Engine engine, List<VShardId> vshards) {
        List<Engine.Range> ranges = new ArrayList<>();
        for (byte kind : SHARD_KINDS) {
            for (VShardId one : vshards) {
                int vshard = one.value();
                ranges.add(new Engine.Range(shardFrom(kind, vshard), shardFrom(kind, vshard + 1)));
            }
        }
        List<Long> sizes = engine.sizes(ranges);
        List<Long> sums = new ArrayList<>();
        for (int v = 0; v < vshards.size() && !sizes.isEmpty(); v++) {
            long sum = 0;
            for (int at = v; at < sizes.size(); at += vshards.size()) {
                sum += sizes.get(at);
            }
            sums.add(sum);
        }
        return sums;
    }

    /// The vShard to which a row belongs; -1 for rows that follow from others, such as expiry rows.
    public static int shardOf(Bytes row) {
        boolean hasShard =
                row.length() >= PREFIX_BYTES + VSHARD_BYTES
                        && row.at(Long.BYTES) == GENERATIONS
                        && SHARD_KINDS.contains(row.at(GENERATION_BYTES));
        return hasShard
                ? (row.at(PREFIX_BYTES) << Byte.SIZE) | Byte.toUnsignedInt(row.at(PREFIX_BYTES + 1))
                : -1;
    }

    /// Whether a suffix is that of a data row.
    public static boolean isData(Bytes suffix) {
        return suffix.at(0) == DATA;
    }

    Bytes expiry(long expiryMicros, Bytes key) {
        ByteBuffer row = begin(EXPIRY, Long.BYTES + VSHARD_BYTES + key.length());
        row.putLong(expiryMicros);
        putKey(row, key);
        return finish(row);
    }

    /// Start of the expiry rows at this time.
    public Bytes expiryFrom(long expiryMicros) {
        ByteBuffer row = begin(EXPIRY, Long.BYTES);
        row.putLong(expiryMicros);
        return finish(row);
    }

    /// End of the expiry rows.
    public Bytes expiryEnd() {
        return finish(begin((byte) (EXPIRY + 1), 0));
    }

    Bytes remembered(Bytes name) {
        ByteBuffer row = begin(REMEMBERED, name.length());
        name.writeTo(row);
        return finish(row);
    }

    /// Start of the stored results.
    Bytes rememberedFrom() {
        return finish(begin(REMEMBERED, 0));
    }

    /// End of the stored results.
    Bytes rememberedEnd() {
        return finish(begin(FIELD, 0));
    }

    /// A field of the hash that was created at `stamp`.
    public Bytes field(int vshard, long stamp, Bytes name) {
        ByteBuffer row = begin(FIELD, VSHARD_BYTES + Long.BYTES + name.length());
        row.putShort((short) vshard).putLong(stamp);
        name.writeTo(row);
        return finish(row);
    }

    /// Name of a field.
    public static Bytes nameOfField(Bytes fieldRow) {
        return end(fieldRow, PREFIX_BYTES + VSHARD_BYTES + Long.BYTES);
    }

    /// Mark of removed elements.
    ///
    /// @param start with which their names begin; empty for all elements of the collection
    public Bytes remains(int vshard, long stamp, Bytes start) {
        ByteBuffer row = begin(REMAINS, VSHARD_BYTES + Long.BYTES + start.length());
        row.putShort((short) vshard).putLong(stamp);
        start.writeTo(row);
        return finish(row);
    }

    /// Start of these marks.
    Bytes remainsFrom() {
        return finish(begin(REMAINS, 0));
    }

    /// End of these marks.
    Bytes remainsEnd() {
        return finish(begin((byte) (REMAINS + 1), 0));
    }

    /// Start of the elements that a mark is about.
    public Bytes remainsStart(Bytes remainsRow) {
        byte[] start = remainsRow.toByteArray();
        start[GENERATION_BYTES] = FIELD;
        return Bytes.wrap(start);
    }

    /// The place among these marks that corresponds to a place among the elements.
    public static Bytes remainsAt(Bytes fieldRow) {
        byte[] mark = fieldRow.toByteArray();
        mark[GENERATION_BYTES] = REMAINS;
        return Bytes.wrap(mark);
    }

    /// End of these elements.
    public Bytes remainsStop(Bytes remainsRow) {
        byte[] stop = remainsStart(remainsRow).toByteArray();
        int at = stop.length - 1;
        while (++stop[at] == 0) {
            at--;
        }
        return Bytes.wrap(stop);
    }

    /// Name under which a result is stored.
    static Bytes nameOf(Bytes rememberedRow) {
        return end(rememberedRow, PREFIX_BYTES);
    }

    static long expiryOf(Bytes expiryRow) {
        return expiryRow.longAt(PREFIX_BYTES);
    }

    /// Key of an expiry row.
    public static Bytes keyOf(Bytes expiryRow) {
        return end(expiryRow, PREFIX_BYTES + Long.BYTES + VSHARD_BYTES);
    }

    /// A row's key without its group.
    public static Bytes withoutGroup(Bytes row) {
        return end(row, Long.BYTES);
    }

    /// The opposite of [#withoutGroup].
    public Bytes withGroup(Bytes rest) {
        ByteBuffer row = ByteBuffer.allocate(Long.BYTES + rest.length()).putLong(group);
        rest.writeTo(row);
        return finish(row);
    }

    /// Key of a data row.
    public static Bytes keyOfData(Bytes dataRow) {
        return end(dataRow, PREFIX_BYTES + VSHARD_BYTES);
    }

    private static Bytes end(Bytes row, int start) {
        return row.slice(start, row.length());
    }

    private ByteBuffer begin(byte kind, int moreBytes) {
        return ByteBuffer.allocate(PREFIX_BYTES + moreBytes)
                .putLong(group)
                .put(GENERATIONS)
                .putLong(generation)
                .put(kind);
    }

    private static void putKey(ByteBuffer row, Bytes key) {
        row.putShort((short) KeySlot.vshardOf(key.toByteArray()).value());
        key.writeTo(row);
    }

    @SuppressWarnings("ByteBufferBackingArray") // this class has allocated it
    private static Bytes finish(ByteBuffer row) {
        return row.hasRemaining() ? Bytes.read(row.flip(), row.limit()) : Bytes.wrap(row.array());
    }

    /// Row that exists while the last entry is one that has loaded or removed elements of a moving
    /// vShard.
    Bytes sweepDue() {
        return withSuffix(Bytes.wrap(new byte[] {STATUS, 1}));
    }

    /// Row with the version of a watched key.
    Bytes watched(long id) {
        return finish(begin(STATUS, 1 + Long.BYTES).put((byte) 2).putLong(id));
    }

    /// Row with the number of keys in a database other than the first; it exists while there are
    /// any.
    Bytes count(int namespace) {
        return withSuffix(Bytes.wrap(new byte[] {STATUS, 3, (byte) namespace}));
    }

    /// Whether a row is that of a key.
    public static boolean isDataRow(Bytes row) {
        return row.at(GENERATION_BYTES) == DATA;
    }

    /// Whether a row is that of an element.
    public static boolean isElementRow(Bytes row) {
        return row.at(GENERATION_BYTES) == FIELD;
    }

    /// Start of the collection that an element, or a mark of removed ones, belongs to.
    public static Bytes collectionOf(Bytes row) {
        byte[] start = new byte[PREFIX_BYTES + VSHARD_BYTES + Long.BYTES];
        row.asBuffer().get(start);
        start[GENERATION_BYTES] = FIELD;
        return Bytes.wrap(start);
    }

    /// Whether a suffix is that of an element.
    public static boolean isElement(Bytes suffix) {
        return !suffix.isEmpty() && suffix.at(0) == FIELD;
    }

    /// The head row of an entity.
    public Bytes entity(EntityName name) {
        return entityFrom(name.slot() / KeySlot.PER_VSHARD, name.encode());
    }

    /// Start of the heads of a vShard from an encoded name on.
    public Bytes entityFrom(int vshard, Bytes name) {
        ByteBuffer row = begin(ENTITY, VSHARD_BYTES + name.length()).putShort((short) vshard);
        name.writeTo(row);
        return finish(row);
    }

    /// Whether a row is the head of an entity.
    public static boolean isEntityRow(Bytes row) {
        return row.at(GENERATION_BYTES) == ENTITY;
    }

    /// The entity of a head row.
    public static EntityName entityOf(Bytes row) {
        return EntityName.decode(end(row, PREFIX_BYTES + VSHARD_BYTES));
    }

    /// Start of the timers of entities.
    Bytes timers() {
        return finish(begin(TIMER, 0));
    }

    /// Start of the next attempts of one type of outbox rows. They follow the timers of all slots.
    Bytes attempts(String type) {
        Bytes name = Bytes.utf8(type + "\0");
        ByteBuffer row = begin(TIMER, Short.BYTES + name.length());
        name.writeTo(row.putShort((short) KeySlot.COUNT));
        return finish(row);
    }

    /// Start of the timers of a slot.
    public Bytes timersFrom(int slot) {
        return finish(begin(TIMER, Short.BYTES).putShort((short) slot));
    }

    /// The slot of a timer's row.
    public static int slotOfTimer(Bytes row) {
        return row.asBuffer().getShort(PREFIX_BYTES);
    }

    /// Row with the size of a type's entities; it exists while there are any.
    public Bytes size(String type) {
        return withSuffix(Bytes.utf8("\0\4" + type));
    }

    /// End of these rows.
    public Bytes sizesEnd() {
        return withSuffix(Bytes.wrap(new byte[] {STATUS, 5}));
    }

    static String typeOfSize(Bytes row) {
        return end(row, PREFIX_BYTES + 1).toUtf8();
    }

    /// Row with the revisions of a vShard's slots; see [SlotRevisions].
    Bytes revisions(int vshard) {
        return finish(begin(STATUS, 1 + VSHARD_BYTES).put((byte) 5).putShort((short) vshard));
    }

    /// Row that exists once the group applies effects.
    Bytes marker() {
        return withSuffix(Bytes.wrap(new byte[] {STATUS, 6}));
    }

    /// Row with a part of a large effect whose last entry has not been applied yet.
    Bytes part(int number) {
        return finish(begin(STATUS, 1 + Integer.BYTES).put((byte) 7).putInt(number));
    }
}
