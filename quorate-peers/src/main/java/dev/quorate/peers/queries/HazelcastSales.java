package dev.quorate.peers.queries;

import com.hazelcast.aggregation.Aggregator;
import com.hazelcast.config.SerializationConfig;
import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import com.hazelcast.nio.serialization.IdentifiedDataSerializable;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.ObjLongConsumer;

/// The rows of [SalesTable] and their aggregators in Hazelcast's fastest serialization.
final class HazelcastSales {
    private static final int FACTORY = 1;
    private static final int SALE = 1;
    private static final int SUM = 2;
    private static final int GROUPS = 3;
    private static final int TOP = 4;

    private HazelcastSales() {}

    static void register(SerializationConfig config) {
        config.addDataSerializableFactory(
                FACTORY,
                type ->
                        switch (type) {
                            case SALE -> new SaleValue(0, "");
                            case SUM -> new SumAggregator();
                            case GROUPS -> new GroupAggregator();
                            case TOP -> new TopAggregator();
                            default ->
                                    throw new IllegalArgumentException("unknown class id " + type);
                        });
    }

    interface SalesSerializable extends IdentifiedDataSerializable {
        @Override
        default int getFactoryId() {
            return FACTORY;
        }
    }

    /// The value of a row.
    static final class SaleValue implements SalesSerializable {
        private long amount;
        private String category;

        SaleValue(long amount, String category) {
            this.amount = amount;
            this.category = category;
        }

        @Override
        public int getClassId() {
            return SALE;
        }

        @Override
        public void writeData(ObjectDataOutput out) throws IOException {
            out.writeLong(amount);
            out.writeString(category);
        }

        @Override
        public void readData(ObjectDataInput in) throws IOException {
            amount = in.readLong();
            // shared strings save memory, and are compared by identity
            category = readText(in).intern();
        }
    }

    private static String readText(ObjectDataInput in) throws IOException {
        return Objects.requireNonNull(in.readString());
    }

    private static void writeAmounts(ObjectDataOutput out, Map<String, Long> amounts)
            throws IOException {
        out.writeInt(amounts.size());
        for (Map.Entry<String, Long> entry : amounts.entrySet()) {
            out.writeString(entry.getKey());
            out.writeLong(entry.getValue());
        }
    }

    private static void readAmounts(ObjectDataInput in, ObjLongConsumer<String> consumer)
            throws IOException {
        for (int left = in.readInt(); left > 0; left--) {
            consumer.accept(readText(in), in.readLong());
        }
    }

    /// The sum of all amounts.
    static final class SumAggregator
            implements Aggregator<Map.Entry<String, SaleValue>, Long>, SalesSerializable {
        private static final long serialVersionUID = 1;

        private long sum;

        @Override
        public void accumulate(Map.Entry<String, SaleValue> entry) {
            sum += entry.getValue().amount;
        }

        @Override
        @SuppressWarnings("rawtypes") // Hazelcast's signature
        public void combine(Aggregator other) {
            sum += ((SumAggregator) other).sum;
        }

        @Override
        public Long aggregate() {
            return sum;
        }

        @Override
        public int getClassId() {
            return SUM;
        }

        @Override
        public void writeData(ObjectDataOutput out) throws IOException {
            out.writeLong(sum);
        }

        @Override
        public void readData(ObjectDataInput in) throws IOException {
            sum = in.readLong();
        }
    }

    /// The sum of each category.
    static final class GroupAggregator
            implements Aggregator<Map.Entry<String, SaleValue>, Map<String, Long>>,
                    SalesSerializable {
        private static final long serialVersionUID = 1;

        private final transient Map<String, long[]> sums = new HashMap<>();

        private void add(String category, long amount) {
            sums.computeIfAbsent(category, _ -> new long[1])[0] += amount;
        }

        @Override
        public void accumulate(Map.Entry<String, SaleValue> entry) {
            SaleValue sale = entry.getValue();
            add(sale.category, sale.amount);
        }

        @Override
        @SuppressWarnings("rawtypes") // Hazelcast's signature
        public void combine(Aggregator other) {
            ((GroupAggregator) other).sums.forEach((category, sum) -> add(category, sum[0]));
        }

        @Override
        public Map<String, Long> aggregate() {
            Map<String, Long> result = new HashMap<>();
            sums.forEach((category, sum) -> result.put(category, sum[0]));
            return result;
        }

        @Override
        public int getClassId() {
            return GROUPS;
        }

        @Override
        public void writeData(ObjectDataOutput out) throws IOException {
            writeAmounts(out, aggregate());
        }

        @Override
        public void readData(ObjectDataInput in) throws IOException {
            readAmounts(in, this::add);
        }
    }

    /// The greatest amounts, by key. It deserializes only the keys of candidates.
    static final class TopAggregator
            implements Aggregator<Map.Entry<String, SaleValue>, Map<String, Long>>,
                    SalesSerializable {
        private static final long serialVersionUID = 1;

        private final transient NavigableMap<Long, String> best = new TreeMap<>();
        private long threshold = Long.MIN_VALUE;

        private void add(String key, long amount) {
            best.put(amount, key);
            if (best.size() > SalesTable.TOP) {
                best.pollFirstEntry();
                threshold = best.firstKey();
            }
        }

        @Override
        public void accumulate(Map.Entry<String, SaleValue> entry) {
            long amount = entry.getValue().amount;
            if (amount > threshold) {
                add(entry.getKey(), amount);
            }
        }

        @Override
        @SuppressWarnings("rawtypes") // Hazelcast's signature
        public void combine(Aggregator other) {
            ((TopAggregator) other).best.forEach((amount, key) -> add(key, amount));
        }

        @Override
        public Map<String, Long> aggregate() {
            Map<String, Long> result = new HashMap<>();
            best.forEach((amount, key) -> result.put(key, amount));
            return result;
        }

        @Override
        public int getClassId() {
            return TOP;
        }

        @Override
        public void writeData(ObjectDataOutput out) throws IOException {
            writeAmounts(out, aggregate());
        }

        @Override
        public void readData(ObjectDataInput in) throws IOException {
            readAmounts(in, this::add);
        }
    }
}
