package dev.quorate.bench.tickets;

import dev.quorate.bench.load.BenchProcess;
import dev.quorate.client.QuorateClient;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;

/// The process that puts loads on the [TicketNode]s, through the client. A line of its input is a
/// [TicketLoad] and milliseconds.
public final class TicketClient implements TicketData.Screens {
    private static final Duration LIMIT = Duration.ofSeconds(20);
    private static final int OUTSTANDING = 256;

    private final QuorateClient client;

    private TicketClient(QuorateClient client) {
        this.client = client;
    }

    /// Opens the tickets, and runs until its input ends.
    ///
    /// @param args the two numbers of a [TicketData], and the addresses of the nodes
    public static void main(String[] args) {
        TicketData data = new TicketData(Integer.parseInt(args[0]), Integer.parseInt(args[1]));
        try (QuorateClient client =
                QuorateClient.builder(Arrays.copyOfRange(args, 2, args.length)).connect()) {
            TicketClient screens = new TicketClient(client);
            screens.open(data);
            BenchProcess.answer(words ->
                    data.measure(
                            TicketLoad.valueOf(words.getFirst()),
                            Duration.ofMillis(Long.parseLong(words.getLast())),
                            _ -> screens));
        }
    }

    private void open(TicketData data) {
        IntStream.range(0, data.tickets())
                .mapToObj(number ->
                        client.entity(TicketNode.TYPE, "k" + number)
                                .withDeadline(LIMIT)
                                .askAsync(new TicketNode.Open(ticketOf(number, data))))
                .gather(Gatherers.windowFixed(OUTSTANDING))
                .forEach(some -> some.forEach(CompletableFuture::join));
    }

    /// `PostgresTickets` has the same rows.
    private static TicketNode.Ticket ticketOf(int number, TicketData data) {
        int own = number / data.tenants();
        return new TicketNode.Ticket(
                "t" + number % data.tenants(),
                TicketData.STATES.get(own % TicketData.STATES.size()),
                number,
                "the "
                        + TicketData.WORDS.get(own % TicketData.WORDS.size())
                        + " of room "
                        + number
                        + " does not work since monday",
                "x".repeat(data.noteBytes()));
    }

    @Override
    public int ticket(String key) {
        return client.entity(TicketNode.TYPE, key).ask(new TicketNode.Show()).tenant().isEmpty()
                ? 0
                : 1;
    }

    @Override
    public int page(String tenant) {
        return client.call(new TicketNode.Newest(tenant)).size();
    }

    @Override
    public int counts(String tenant) {
        return client.call(new TicketNode.ByState(tenant)).values().stream()
                .mapToInt(Long::intValue)
                .sum();
    }

    @Override
    public int search(String tenant, String word) {
        return client.call(new TicketNode.Search(tenant, word)).size();
    }

    @Override
    public int write(String key, long changed) {
        return client.entity(TicketNode.TYPE, key).ask(new TicketNode.Touch(changed)) ? 1 : 0;
    }
}
