package dev.quorate.examples;

import static dev.quorate.tables.relation.Expr.column;

import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.indexes.EntityTable;
import dev.quorate.internal.node.health.Problem;
import dev.quorate.message.Write;
import dev.quorate.node.Quorate;
import dev.quorate.query.Receipt;
import dev.quorate.query.TableScan;
import dev.quorate.tables.Column;
import dev.quorate.tables.Row;
import dev.quorate.tables.relation.Relation;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;

/// A node with many customers and a steady load. It has an index if its directory has the file
/// `indexed`. If it also has the file `held`, the build stops in its middle.
public final class IndexedCustomers {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final int OUTSTANDING = 256;

    /// How many more entities the index may read.
    private static final AtomicLong INDEXABLE = new AtomicLong(Long.MAX_VALUE);

    record Customer(String email, long visits) implements Write<Void> {
        Customer {
            if (Thread.currentThread().getName().startsWith("quorate-indexing")
                    && INDEXABLE.decrementAndGet() < 0) {
                while (true) {
                    LockSupport.park();
                }
            }
        }
    }

    private static final Entity<Customer> CUSTOMER =
            Entity.of("customer", new Customer("", 0))
                    .onWrite(
                            Customer.class,
                            (customer, next) -> {
                                customer.set(next);
                                return null;
                            });
    private static final EntityTable<Customer> CUSTOMERS =
            EntityTable.of(CUSTOMER, Column.string("email"));

    private final Quorate node;
    private final AtomicLong writes = new AtomicLong();
    private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();

    private IndexedCustomers(Quorate node) {
        this.node = node;
    }

    public static void main(String[] args) throws Exception {
        boolean isIndexed = Files.exists(Path.of(args[0], "indexed"));
        if (Files.exists(Path.of(args[0], "held"))) {
            INDEXABLE.set(20_000);
        }
        ExampleNode.run(
                args,
                Entities.of(CUSTOMER).with(isIndexed ? CUSTOMERS.indexed("email") : CUSTOMERS),
                node -> new IndexedCustomers(node)::execute);
    }

    private String execute(List<String> words) {
        return switch (words.getFirst()) {
            case "fill" -> fill(Integer.parseInt(words.get(1)), Integer.parseInt(words.get(2)));
            case "load" -> load(Integer.parseInt(words.get(1)));
            case "writes" -> writes.toString();
            case "failures" -> failures.stream().limit(3).toList().toString();
            case "held" -> Boolean.toString(INDEXABLE.get() < 0);
            case "lookup" -> lookUp(words.get(1));
            case "building" ->
                    Boolean.toString(
                            node.internal().health().problems(Duration.ZERO).problems().stream()
                                    .anyMatch(one -> one.kind() == Problem.Kind.INDEX_BUILDING));
            case "heap" -> {
                ManagementFactory.getMemoryMXBean().gc();
                yield Long.toString(
                        ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() >> 20);
            }
            default -> throw new IllegalArgumentException(words.getFirst());
        };
    }

    private CompletableFuture<Void> write(int customer, long visits) {
        return node.entity(CUSTOMER, "c" + customer)
                .withDeadline(LIMIT)
                .askAsync(new Customer(customer + "@" + visits, visits));
    }

    private String fill(int from, int to) {
        IntStream.range(from, to)
                .mapToObj(customer -> write(customer, 0))
                .gather(Gatherers.windowFixed(OUTSTANDING))
                .forEach(some -> some.forEach(CompletableFuture::join));
        return "filled";
    }

    /// Keeps changing the addresses of the odd customers.
    private String load(int customers) {

        Thread.ofPlatform()
                .daemon()
                .start(() -> {
                    for (Random random = new Random(1); ; LockSupport.parkNanos(5_000_000)) {
                        try {
                            write(random.nextInt(customers) | 1, writes.get()).join();
                            writes.incrementAndGet();
                        } catch (RuntimeException failure) {
                            failures.add(failure);
                        }
                    }
                });
        return "started";
    }

    /// The keys that it finds, whether only the index was used, and the rows that were read.
    private String lookUp(String email) {
        AtomicReference<Receipt> receipt = new AtomicReference<>(Receipt.NONE);
        List<Row> rows =
                Relation.of(CUSTOMERS.table())
                        .where(column("email").eq(email))
                        .list(node.queries().within(LIMIT).onReceipt(receipt::set));
        List<TableScan> scans = receipt.get().scans();
        return rows.stream().map(Row::key).collect(Collectors.joining(","))
                + " "
                + scans.stream().noneMatch(scan -> scan.index().isEmpty())
                + " "
                + scans.stream().mapToLong(TableScan::rows).sum();
    }
}
