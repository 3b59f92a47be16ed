package dev.quorate.internal.kvsim.archive;

import dev.quorate.internal.backups.archive.SegmentFolder;
import dev.quorate.internal.backups.objects.ObjectStore;
import dev.quorate.internal.kvsim.cluster.StoreProcess;
import dev.quorate.internal.sim.Prng;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.internal.transport.failure.Refused;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// An object store for the simulator. A request takes time, and may hang for as long as a paused
/// process does. It may fail before or after its effect, and a failed write may take effect later.
/// Listings come in pages, between which objects change.
final class SimBucket {
    private static final int PAGE = 4;
    private static final long LATENCY_NANOS_MAX = 3_000_000;
    private static final long HANG_NANOS_MAX = 1_200_000_000;

    private final SimCluster cluster;
    private final Prng random;
    private final TreeMap<String, Stored> objects = new TreeMap<>();

    private final TreeMap<String, Stored> written = new TreeMap<>();

    /// Of each request.
    double failureChance;

    double hangChance;
    boolean isDown;
    boolean refusesDeletes;
    boolean refusesWrites;

    /// The numbers of written segments, and of listings of their folder.
    int segmentWrites;

    int segmentListings;

    /// Gets the path of each deleted object.
    Consumer<String> afterDelete = _ -> {};

    private record Stored(Bytes content, long micros) {}

    SimBucket(SimCluster cluster) {
        this.cluster = cluster;
        random = cluster.random();
    }

    /// The top folder, for a process.
    ObjectStore of(StoreProcess process) {
        return new Folder(process, "");
    }

    /// The top folder for checks, without time and faults.
    ObjectStore direct() {
        return new Folder(null, "");
    }

    /// A bucket without faults that has the first content of every name that was ever written,
    /// except packs.
    SimBucket history() {
        SimBucket copy = new SimBucket(cluster);
        copy.objects.putAll(written);
        copy.objects
                .keySet()
                .removeIf(path -> path.startsWith(SegmentFolder.NAME) && path.contains("_"));
        return copy;
    }

    /// The paths of all objects that begin with a text.
    List<String> paths(String start) {
        return objects.keySet().stream().filter(path -> path.startsWith(start)).toList();
    }

    /// Removes an object behind the back of the cluster, and returns its content.
    Bytes lose(String path) {
        return Objects.requireNonNull(objects.remove(path)).content();
    }

    /// Removes the objects that are older than some time, as a lifecycle rule does.
    ///
    /// @return their paths
    List<String> expire(Duration age) {
        long beforeMicros =
                cluster.simulation().trueTimeMicros() - TimeUnit.MICROSECONDS.convert(age);
        List<String> expired =
                objects.entrySet().stream()
                        .filter(one -> one.getValue().micros() < beforeMicros)
                        .map(Map.Entry::getKey)
                        .toList();
        expired.forEach(objects::remove);
        return expired;
    }

    /// A bucket without faults that has the present objects, except some.
    SimBucket copyWithout(Predicate<String> isLost) {
        SimBucket copy = new SimBucket(cluster);
        copy.objects.putAll(objects);
        copy.objects.keySet().removeIf(isLost);
        return copy;
    }

    /// Repeats this bucket's writes and deletes in another one, whose own objects stay unless they
    /// have the same names.
    void replicateTo(SimBucket copy) {
        copy.objects.keySet().removeAll(written.keySet());
        copy.objects.putAll(objects);
    }

    private Stored store(String path, Bytes content) {
        Stored stored = new Stored(content, cluster.simulation().trueTimeMicros());
        written.putIfAbsent(path, stored);
        return stored;
    }

    /// Adds or replaces an object in the same way.
    void put(String path, Bytes content) {
        objects.put(path, new Stored(content, cluster.simulation().trueTimeMicros()));
    }

    private final class Folder implements ObjectStore {
        private final @Nullable StoreProcess process;
        private final String prefix;

        Folder(@Nullable StoreProcess process, String prefix) {
            this.process = process;
            this.prefix = prefix;
        }

        private boolean isOfSegments() {
            return process != null && prefix.equals(SegmentFolder.NAME + "/");
        }

        /// Runs a request.
        ///
        /// @param mayBeLate whether it may take effect after it has failed
        private <T> T send(boolean mayBeLate, Supplier<T> effect) throws IOException {
            if (process == null) {
                return effect.get();
            }
            boolean hangs = random.chance(hangChance);
            // each pause is a switch of threads, so most reads have none
            if (hangs || random.chance(mayBeLate ? 0.6 : 0.15) || !process.isUp()) {
                process.sleep(random.nextLong(hangs ? HANG_NANOS_MAX : LATENCY_NANOS_MAX));
            }
            if (isDown || random.chance(failureChance)) {
                if (mayBeLate && !isDown) {
                    cluster.after(
                            random.nextLong(random.pick(List.of(1L, HANG_NANOS_MAX))),
                            () -> {
                                var _ = effect.get();
                            });
                }
                throw new IOException("the bucket does not reply");
            }
            return effect.get();
        }

        @Override
        public boolean create(String name, Bytes content) throws IOException {
            if (refusesWrites) {
                throw new Refused("the credentials cannot write");
            }
            segmentWrites += isOfSegments() ? 1 : 0;
            return send(
                    /* mayBeLate= */ true,
                    () ->
                            objects.computeIfAbsent(prefix + name, path -> store(path, content))
                                    .content()
                                    .equals(content));
        }

        @Override
        public @Nullable Bytes read(String name) throws IOException {
            return send(
                            /* mayBeLate= */ false,
                            () -> Optional.ofNullable(objects.get(prefix + name)))
                    .map(Stored::content)
                    .orElse(null);
        }

        @Override
        public List<Listed> list(String after, int countMax) throws IOException {
            segmentListings += isOfSegments() ? 1 : 0;
            List<Listed> found = new ArrayList<>();
            for (int before = -PAGE; found.size() == before + PAGE && found.size() < countMax; ) {
                before = found.size();
                String last = found.isEmpty() ? after : found.getLast().name();
                found.addAll(send(/* mayBeLate= */ false, () -> page(last)));
            }
            return found.subList(0, Math.min(countMax, found.size()));
        }

        private List<Listed> page(String after) {
            SequencedMap<String, Listed> page = new LinkedHashMap<>();
            for (Map.Entry<String, Stored> one :
                    objects.tailMap(prefix + after, false).entrySet()) {
                if (!one.getKey().startsWith(prefix) || page.size() == PAGE) {
                    break;
                }
                int slash = one.getKey().indexOf('/', prefix.length());
                String name =
                        one.getKey()
                                .substring(
                                        prefix.length(), slash < 0 ? one.getKey().length() : slash);
                if (!name.equals(after)) {
                    page.putIfAbsent(
                            name,
                            new Listed(
                                    name,
                                    slash >= 0,
                                    one.getValue().content().length(),
                                    one.getValue().micros()));
                }
            }
            return List.copyOf(page.values());
        }

        @Override
        public void delete(String name) throws IOException {
            if (refusesDeletes && process != null) {
                throw new Refused("the credentials cannot delete");
            }
            var _ =
                    send(
                            /* mayBeLate= */ true,
                            () -> {
                                if (objects.remove(prefix + name) != null) {
                                    afterDelete.accept(prefix + name);
                                }
                                return true;
                            });
        }

        @Override
        public ObjectStore folder(String name) {
            return new Folder(process, prefix + name + "/");
        }

        @Override
        public ObjectStore parent() {
            return new Folder(process, prefix.replaceFirst("[^/]+/$", ""));
        }

        @Override
        public void abortWrites(long beforeMicros, Predicate<String> isOwn) {}

        @Override
        public String toString() {
            return "s3://simulated/" + prefix;
        }
    }
}
