package dev.quorate.examples.demo;

import dev.quorate.examples.demo.DemoQuestions.Question;
import dev.quorate.node.Queries;
import dev.quorate.node.Quorate;
import dev.quorate.node.RejectedException;
import dev.quorate.query.Receipt;
import dev.quorate.tables.Row;
import dev.quorate.tables.Table;
import dev.quorate.tables.relation.Relation;
import dev.quorate.tables.store.TableClient;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

/// The steps of the demo on a started cluster, and their output.
final class DemoScript {
    private static final Duration DEADLINE = Duration.ofSeconds(60);
    private static final Duration SHORT_DEADLINE = Duration.ofSeconds(2);

    private final DemoCluster cluster;
    private final Quorate node;
    private final DemoContent data;
    private final List<Question> questions;

    DemoScript(DemoCluster cluster, Quorate node, DemoContent data) {
        this.cluster = cluster;
        this.node = node;
        this.data = data;
        questions = data.questions();
    }

    void run() {
        if (!node.awaitReady(DEADLINE)) {
            throw new IllegalStateException("node 1 is not ready: " + node.lifecycle().describe());
        }
        DemoTables.load(new TableClient(node), data.tables());

        heading("1. The questions, with Queries all = node.queries()");
        for (Question question : questions) {
            System.out.print("\n" + question.title() + "\n" + question.call().indent(2));
            ask(question);
        }

        GroupId group = node.view().groupOfVShard().getFirst();
        GroupId added = node.vshards().split(group);
        heading(
                "2. During a split: half of group "
                        + group.value()
                        + " moves to the new group "
                        + added.value());
        repeat();

        heading("3. After kill -9 of node 3 (process " + cluster.kill(3) + ")");
        repeat();

        heading("4. After kill -9 of node 2 (process " + cluster.kill(2) + "): no majority");
        Map.Entry<Table, List<Row>> table = data.tables().entrySet().iterator().next();
        System.out.println(
                "\n  Relation.of("
                        + table.getKey().name().toUpperCase(Locale.ROOT)
                        + ").count(all.within(Duration.ofSeconds(2)))");
        System.out.println(
                "    RejectedException: " + refusal(table.getKey(), table.getValue().size()));
    }

    private static void heading(String text) {
        System.out.println("\n== " + text);
    }

    private void repeat() {
        for (Question question : questions) {
            System.out.println("\n" + question.title());
            ask(question);
        }
    }

    private void ask(Question question) {
        AtomicReference<Receipt> receipt = new AtomicReference<>(Receipt.NONE);
        Queries all = node.queries().within(DEADLINE).onReceipt(receipt::set);
        int moving = node.vshards().moves().size();
        long startNanos = System.nanoTime();
        List<String> lines = question.answer().apply(all);
        long millis = Duration.ofNanos(System.nanoTime() - startNanos).toMillis();
        System.out.print((lines.isEmpty() ? "no rows" : String.join("\n", lines)).indent(4));
        int read = Objects.requireNonNull(receipt.get()).vshards().size();
        int asked = question.vshardCount();
        AnswerCheck.equal("the number of vShards in the receipt", read, asked);
        System.out.printf(
                Locale.ROOT,
                "  %,d of %,d vShards%s%s; %,d ms; matches the local computation%n",
                read,
                asked,
                asked < VShardId.COUNT ? " (narrowed to those that can have these rows)" : "",
                moving > 0 ? ", " + moving + " moving" : "",
                millis);
    }

    /// Node 1 can still answer for a moment, while it has the leases of all groups.
    private String refusal(Table table, int rows) {
        long startNanos = System.nanoTime();
        while (System.nanoTime() - startNanos < DEADLINE.toNanos()) {
            try {
                long count = Relation.of(table).count(node.queries().within(SHORT_DEADLINE));
                AnswerCheck.equal("the number of rows", count, rows);
            } catch (RejectedException rejected) {
                return String.valueOf(rejected.getMessage());
            }
        }
        throw new IllegalStateException("node 1 still answers without a majority");
    }
}
