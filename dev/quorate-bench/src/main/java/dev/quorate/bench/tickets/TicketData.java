package dev.quorate.bench.tickets;

import dev.quorate.bench.load.CallingThreads;
import dev.quorate.bench.load.LoadResult;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntFunction;

/// The tickets of the ticket system. Ticket `n` belongs to the tenant `n % tenants`, so a tenant's
/// tickets lie far apart.
///
/// @param noteBytes the length of a note in each ticket, which no index has
public record TicketData(int tenants, int noteBytes) {
    public static final int TICKETS_PER_TENANT = 200;
    public static final int PAGE_ROWS = 20;
    public static final List<String> STATES = List.of("open", "waiting", "solved", "closed");

    /// Each is in a page of each tenant's tickets.
    public static final List<String> WORDS =
            List.of(
                    "printer",
                    "laptop",
                    "invoice",
                    "password",
                    "network",
                    "badge",
                    "monitor",
                    "refund",
                    "delivery",
                    "login");

    /// The calls of one system; each returns how many tickets it has found or changed.
    public interface Screens {
        int ticket(String key) throws Exception;

        int page(String tenant) throws Exception;

        int counts(String tenant) throws Exception;

        int search(String tenant, String word) throws Exception;

        int write(String key, long changed) throws Exception;
    }

    public int tickets() {
        return tenants * TICKETS_PER_TENANT;
    }

    /// Runs a load, and checks the size of each result.
    ///
    /// @param screens those of a thread
    public LoadResult measure(TicketLoad load, Duration turn, IntFunction<Screens> screens) {
        return CallingThreads.run(
                load, turn, thread -> call(load.nextCall(), screens.apply(thread)));
    }

    private void call(TicketLoad call, Screens screens) throws Exception {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        String key = "k" + random.nextInt(tickets());
        String tenant = "t" + random.nextInt(tenants);
        boolean isRight =
                switch (call) {
                    case TICKET -> screens.ticket(key) == 1;
                    case PAGE -> screens.page(tenant) == PAGE_ROWS;
                    case COUNTS -> screens.counts(tenant) == TICKETS_PER_TENANT;
                    case SEARCH ->
                            screens.search(tenant, WORDS.get(random.nextInt(WORDS.size())))
                                    == PAGE_ROWS;
                    case WRITE ->
                            screens.write(
                                            key,
                                            ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now()))
                                    == 1;
                    case MIX -> throw new IllegalArgumentException("the mix is no call");
                };
        if (!isRight) {
            throw new IllegalStateException("a wrong number of tickets for " + call.label());
        }
    }
}
