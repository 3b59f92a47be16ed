package dev.quorate.internal.rows.keyspace;

import dev.quorate.internal.rows.keyspace.IndexNode.Part;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.List;

/// Makes a [RankIndex] follow the elements that one command adds and removes. Entries of every
/// version keep an index right; only those of version 4 or later begin one. Nothing here throws at
/// a limit, because older entries are not rolled back.
///
/// The constants decide which rows an entry writes, so they belong to the cluster version.
public final class IndexUpdate {
    /// A bucket is divided when it reaches this size, into buckets of half the size.
    private static final int BUCKET_MAX = 128;

    private static final int PARTS_MAX = 32;

    /// Longest name of a bucket; it limits the size of a node's row.
    private static final int BOUND_BYTES_MAX = 1_024;

    /// Elements that one command reads to divide a bucket, besides those that it has added.
    private static final int READ_MAX = 4_096;

    private static final long READ_BYTES_MAX = 16 << 20;

    /// An entry works on backlogs only during its first steps.
    private static final long BACKLOG_STEPS = 50_000;

    private final Keyspace keys;
    private final Bytes key;
    private final Cell cell;
    private final RankIndex index;
    private long added;
    private long removed;

    /// Begins a command.
    ///
    /// @param cell the collection before the command
    public IndexUpdate(Keyspace keys, Bytes key, Cell cell) {
        this.keys = keys;
        this.key = key;
        this.cell = cell;
        this.index =
                new RankIndex(
                        cell, name -> keys.elements().uncountedField(key, cell.index(), name));
    }

    /// A row under [Cell#ordered] is new.
    public void added(Bytes name) {
        added++;
        Part bucket = count(name, 1);
        // not at every larger size: a bucket of long, similar names cannot be divided
        bucket.isDue |= bucket.count % BUCKET_MAX == 0;
    }

    /// A row under [Cell#ordered] was removed.
    public void removed(Bytes name) {
        removed++;
        count(name, -1);
    }

    private Part count(Bytes name, int change) {
        Part part = index.top;
        part.count += change;
        while (!part.isBucket()) {
            IndexNode node = index.child(part);
            node.hasNewCounts = true;
            part = node.parts.get(node.find(name));
            part.count += change;
        }
        return part;
    }

    /// Writes the index, after the elements. That of an empty collection is left to the sweep.
    public void save() {
        long size = cell.fields() + added - removed;
        if (size == 0 || (!index.exists() && !beginsIndex(size))) {
            return;
        }
        if (size <= RankIndex.UNINDEXED_MAX) {
            drop(index.top);
            keys.elements().removeField(key, cell.index(), RankIndex.HEAD);
            return;
        }
        Bytes head = index.head();
        if (!index.exists()) {
            index.top = newNode(List.of(index.top)).asPart(Bytes.EMPTY);
        }
        if (!index.exists() || (index.hasBacklog && hasTimeForBacklog())) {
            lastBucket().isDue = true;
        }
        if (index.top.node != null) {
            repairRoot();
            write(index.top);
        }
        if (!index.head().equals(head)) {
            keys.elements().putField(key, cell.index(), RankIndex.HEAD, index.head());
        }
    }

    private boolean beginsIndex(long size) {
        return size >= BUCKET_MAX
                && keys.semantics().indexesCollections()
                && (cell.fields() < BUCKET_MAX || hasTimeForBacklog());
    }

    private boolean hasTimeForBacklog() {
        return keys.semantics().indexesCollections()
                && keys.work().left() > Work.STEPS_MAX - BACKLOG_STEPS;
    }

    private Part lastBucket() {
        Part part = index.top;
        while (!part.isBucket()) {
            part = index.child(part).parts.getLast();
        }
        return part;
    }

    private void repairRoot() {
        List<Part> roots = repaired(index.top, Bytes.EMPTY, /* isLast= */ true);
        while (roots.size() > 1) {
            roots = divided(newNode(roots), Bytes.EMPTY);
        }
        index.top = roots.getFirst();
        IndexNode root = index.child(index.top);
        while (root.parts.size() == 1 && !root.parts.getFirst().isBucket()) {
            removeRows(root);
            index.top = root.parts.getFirst();
            root = index.child(index.top);
        }
    }

    /// The parts that replace one. Empty parts are dropped; small ones are not joined, which leaves
    /// the height logarithmic in the number of elements that were ever added.
    ///
    /// @param from where the part begins
    private List<Part> repaired(Part part, Bytes from, boolean isLast) {
        IndexNode node = part.node;
        if (node == null) {
            return part.isDue ? dividedBucket(part, from, isLast) : List.of(part);
        }
        List<Part> old = new ArrayList<>(node.parts);
        node.parts.clear();
        for (int i = 0; i < old.size(); i++) {
            Part one = old.get(i);
            if (one.count == 0) {
                drop(one);
                node.reshaped();
                continue;
            }
            // a part that has become the first one also has the range of those that were dropped
            Bytes start = node.parts.isEmpty() ? from : one.from;
            List<Part> pieces = repaired(one, start, isLast && i + 1 == old.size());
            node.parts.addAll(pieces);
            if (pieces.size() > 1) {
                node.reshaped();
            }
        }
        return node.parts.size() <= PARTS_MAX ? List.of(part) : divided(node, part.from);
    }

    /// Moves parts of a node to new ones, if it has too many.
    private List<Part> divided(IndexNode node, Bytes from) {
        List<Part> all = List.copyOf(node.parts);
        int count = Math.ceilDiv(all.size(), PARTS_MAX);
        node.parts.subList(all.size() / count, all.size()).clear();
        List<Part> pieces = new ArrayList<>(List.of(node.asPart(from)));
        for (int i = 1; i < count; i++) {
            List<Part> some = all.subList(i * all.size() / count, (i + 1) * all.size() / count);
            pieces.add(newNode(some).asPart(some.getFirst().from));
        }
        return pieces;
    }

    /// Takes buckets off the start of a large one.
    private List<Part> dividedBucket(Part bucket, Bytes from, boolean isLast) {
        Division division = new Division(bucket);
        if (bucket.count >= BUCKET_MAX) {
            keys.elements().visitAllFields(key, cell.ordered(), from, division);
        }
        if (isLast) {
            index.hasBacklog =
                    division.pieces.size() > 1 && division.pieces.getLast().count >= BUCKET_MAX;
        }
        return division.pieces;
    }

    /// Receives the names of a bucket. The last piece has all names that are not in another.
    private final class Division implements Keyspace.KeyVisitor {
        private final List<Part> pieces = new ArrayList<>();
        private Bytes previous = Bytes.EMPTY;
        private long inPiece;
        private long read;
        private long readBytes;

        Division(Part bucket) {
            pieces.add(bucket);
        }

        @Override
        public boolean key(Bytes name, Bytes value) {
            keys.work().uncheckedNextRow(name.length() + value.length());
            Part rest = pieces.getLast();
            int length = inPiece < BUCKET_MAX / 2 ? Integer.MAX_VALUE : boundLength(name);
            if (length <= BOUND_BYTES_MAX) {
                Bytes bound = Bytes.read(name.asBuffer(), length);
                pieces.add(new Part(bound, IndexNode.BUCKET, rest.count - inPiece));
                rest.count = inPiece;
                inPiece = 0;
            }
            previous = name;
            inPiece++;
            read++;
            readBytes += name.length() + value.length();
            long left = pieces.getLast().count;
            return left >= BUCKET_MAX
                    && inPiece < left
                    && read <= READ_MAX + added
                    && (readBytes < READ_BYTES_MAX || read <= BUCKET_MAX / 2);
        }

        /// Length of the shortest start of a name that sorts after the previous name.
        private int boundLength(Bytes name) {
            return previous.asBuffer().mismatch(name.asBuffer()) + 1;
        }
    }

    private IndexNode newNode(List<Part> parts) {
        IndexNode node = new IndexNode(++index.lastNumber, parts);
        node.reshaped();
        return node;
    }

    private void write(Part part) {
        IndexNode node = part.node;
        if (node == null) {
            return;
        }
        if (node.hasNewShape) {
            keys.elements()
                    .putField(key, cell.index(), IndexNode.shapeName(node.number), node.shape());
        }
        if (node.hasNewCounts) {
            // one step, so that scripts can write about as many elements as without an index
            keys.work().add(1);
            keys.elements()
                    .putUncountedField(
                            key, cell.index(), IndexNode.countsName(node.number), node.counts());
        }
        node.parts.forEach(this::write);
    }

    private void drop(Part part) {
        if (!part.isBucket()) {
            IndexNode node = index.child(part);
            node.parts.forEach(this::drop);
            removeRows(node);
        }
    }

    private void removeRows(IndexNode node) {
        keys.elements().removeField(key, cell.index(), IndexNode.shapeName(node.number));
        keys.elements().removeField(key, cell.index(), IndexNode.countsName(node.number));
    }
}
