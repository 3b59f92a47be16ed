package dev.quorate.internal.kvsim.indexes;

import dev.quorate.internal.indexes.IndexEnvironment;
import dev.quorate.internal.kvsim.cluster.StoreProcess;
import dev.quorate.internal.kvsim.entities.SimEntities;
import dev.quorate.internal.sim.Prng;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.lucene.index.MergeScheduler;
import org.apache.lucene.index.SegmentInfos;
import org.apache.lucene.index.SerialMergeScheduler;
import org.apache.lucene.store.ByteBuffersDirectory;
import org.apache.lucene.store.Directory;
import org.apache.lucene.store.FilterDirectory;
import org.apache.lucene.store.IOContext;
import org.apache.lucene.store.IndexInput;
import org.apache.lucene.store.IndexOutput;

/// The index files of all simulated nodes. A crash keeps the last commit, perhaps damaged.
public final class SimIndexFiles {
    private static final long MILLISECOND = 1_000_000;

    /// Whether files are damaged or lost, writes fail, and threads stall.
    boolean hasFaults;

    /// While it is set, no indexer makes a step.
    public boolean isStalled;

    /// The nodes on which that has happened to files.
    final Set<NodeId> harmed = new TreeSet<>();

    /// Set while the indexing of a program runs whose helper derives other values.
    static final ScopedValue<Boolean> OTHER_HELPER = ScopedValue.newInstance();

    /// Whether the process that starts next has that helper.
    boolean hasOtherHelper;

    /// The [IndexEnvironment#program] of the process that starts next.
    String identity = "usual";

    private final SimEntities program;
    private final Prng random;
    private final IndexEnvironment.Pace pace;
    private final Map<NodeId, Map<GroupId, Directory>> disks = new TreeMap<>();

    SimIndexFiles(SimEntities program) {
        this(program, anyPace(program.random));
    }

    /// For a given pace.
    public SimIndexFiles(SimEntities program, IndexEnvironment.Pace pace) {
        this.program = program;
        this.pace = pace;
        random = program.random;
    }

    private static IndexEnvironment.Pace anyPace(Prng random) {
        int stepRows = random.pick(List.of(2, 8, 1_000));
        return new IndexEnvironment.Pace(
                stepRows,
                random.pick(List.of(1, 4, 100)),
                random.pick(List.of(40, 300)) * MILLISECOND,
                random.pick(List.of(50, 400)) * MILLISECOND,
                random.pick(List.of(6, 1_000, 1_000)),
                random.pick(List.of(200, 4_096, 4_096)),
                2_000L * stepRows);
    }

    /// The environment of a process that starts.
    public IndexEnvironment of(StoreProcess process) {
        Map<GroupId, Directory> disk = disks.computeIfAbsent(process.id, _ -> new TreeMap<>());
        disk.replaceAll((_, files) -> afterCrash(process.id, files));
        boolean isOther = hasOtherHelper;
        String ownIdentity = identity;
        return new IndexEnvironment() {
            @Override
            public String program() {
                return ownIdentity;
            }

            @Override
            public long nanos() {
                return process.nanos();
            }

            @Override
            public void schedule(long delayNanos, Runnable task) {
                process.after(
                        delayNanos
                                + random.nextLong(
                                        hasFaults && random.chance(0.05)
                                                ? 600 * MILLISECOND
                                                : 5 * MILLISECOND),
                        () -> {
                            if (isStalled) {
                                schedule(500 * MILLISECOND, task);
                            } else {
                                ScopedValue.where(OTHER_HELPER, isOther).run(task);
                            }
                        });
            }

            @Override
            public int threads() {
                return 2;
            }

            @Override
            public Directory open(GroupId group) {
                return failing(
                        process.id, disk.computeIfAbsent(group, _ -> new ByteBuffersDirectory()));
            }

            @Override
            public Path pathOf(GroupId group) {
                return Path.of(group.toString());
            }

            @Override
            public void remove(GroupId group) {
                disk.remove(group);
            }

            @Override
            public List<GroupId> stored() {
                return List.copyOf(disk.keySet());
            }

            @Override
            public MergeScheduler newMergeScheduler() {
                return new SerialMergeScheduler();
            }

            @Override
            public Pace pace() {
                return pace;
            }
        };
    }

    private Directory failing(NodeId node, Directory files) {
        return new FilterDirectory(files) {
            @Override
            public void sync(Collection<String> names) throws IOException {
                if (hasFaults && random.chance(0.01)) {
                    harmed.add(node);
                    program.count("failed index writes");
                    throw new IOException("the disk is full");
                }
            }

            @Override
            public void close() {}
        };
    }

    private Directory afterCrash(NodeId node, Directory files) {
        Directory kept = new ByteBuffersDirectory();
        boolean isHarmed = hasFaults && random.chance(0.1);
        long choice = random.nextLong(Long.MAX_VALUE);
        try {
            List<String> names =
                    SegmentInfos.readLatestCommit(files)
                            .files(/* includeSegmentsFile= */ true)
                            .stream()
                            .sorted()
                            .toList();
            for (String name : names) {
                byte[] content = new byte[(int) files.fileLength(name)];
                try (IndexInput in = files.openInput(name, IOContext.READONCE)) {
                    in.readBytes(content, 0, content.length);
                }
                if (isHarmed && name.equals(names.get((int) (choice % names.size())))) {
                    harmed.add(node);
                    program.count("damaged indexes");
                    content[(int) (choice / names.size() % content.length)] ^= 1;
                }
                try (IndexOutput out = kept.createOutput(name, IOContext.DEFAULT)) {
                    out.writeBytes(content, content.length);
                }
            }
            program.count("kept commits");
        } catch (IOException _) {
            return new ByteBuffersDirectory(); // it has no commit, or one that was damaged before
        }
        return kept;
    }
}
