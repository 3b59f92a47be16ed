package dev.quorate.bench.desk;

import dev.quorate.bench.load.BenchProcess;
import dev.quorate.client.QuorateClient;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;

/// The process that puts loads on the [DeskNode]s, through the client. A line of its input is a
/// [DeskLoad] and milliseconds.
public final class DeskClient implements DeskData.Screens {
    private static final Duration LIMIT = Duration.ofSeconds(20);
    private static final int OUTSTANDING = 256;

    private final QuorateClient client;

    private DeskClient(QuorateClient client) {
        this.client = client;
    }

    /// Opens the tickets, and runs until its input ends.
    ///
    /// @param args the two numbers of a [DeskData], and the addresses of the nodes
    public static void main(String[] args) {
        DeskData data = new DeskData(Integer.parseInt(args[0]), Integer.parseInt(args[1]));
        try (QuorateClient client =
                QuorateClient.builder(Arrays.copyOfRange(args, 2, args.length)).connect()) {
            DeskClient desk = new DeskClient(client);
            desk.open(data);
            BenchProcess.answer(words ->
                    data.measure(
                            DeskLoad.valueOf(words.getFirst()),
                            Duration.ofMillis(Long.parseLong(words.getLast())),
                            _ -> desk));
        }
    }

    private void open(DeskData data) {
        IntStream.range(0, data.tickets())
                .mapToObj(number ->
                        client.entity(DeskNode.TYPE, "k" + number)
                                .withDeadline(LIMIT)
                                .askAsync(new DeskNode.Open(ticketOf(number, data))))
                .gather(Gatherers.windowFixed(OUTSTANDING))
                .forEach(some -> some.forEach(CompletableFuture::join));
    }

    /// `PostgresDesk` has the same rows.
    private static DeskNode.Ticket ticketOf(int number, DeskData data) {
        int own = number / data.tenants();
        return new DeskNode.Ticket(
                "t" + number % data.tenants(),
                DeskData.STATES.get(own % DeskData.STATES.size()),
                number,
                "the "
                        + DeskData.WORDS.get(own % DeskData.WORDS.size())
                        + " of room "
                        + number
                        + " does not work since monday",
                "x".repeat(data.noteBytes()));
    }

    @Override
    public int ticket(String key) {
        return client.entity(DeskNode.TYPE, key).ask(new DeskNode.Show()).tenant().isEmpty()
                ? 0
                : 1;
    }

    @Override
    public int page(String tenant) {
        return client.call(new DeskNode.Newest(tenant)).size();
    }

    @Override
    public int counts(String tenant) {
        return client.call(new DeskNode.ByState(tenant)).values().stream()
                .mapToInt(Long::intValue)
                .sum();
    }

    @Override
    public int search(String tenant, String word) {
        return client.call(new DeskNode.Search(tenant, word)).size();
    }

    @Override
    public int write(String key, long changed) {
        return client.entity(DeskNode.TYPE, key).ask(new DeskNode.Touch(changed)) ? 1 : 0;
    }
}
