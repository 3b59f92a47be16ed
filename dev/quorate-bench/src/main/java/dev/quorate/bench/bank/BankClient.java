package dev.quorate.bench.bank;

import static dev.quorate.bench.bank.BankLoad.ACCOUNTS;

import dev.quorate.bench.bank.BankLoad.Call;
import dev.quorate.bench.load.BenchProcess;
import dev.quorate.client.QuorateClient;
import dev.quorate.message.Message;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The process that puts loads on the [BankNode]s, through the client.
///
/// A line of its input is a [BankLoad] and milliseconds, or [#CHECK]. Each gets one reply.
public final class BankClient {
    public static final String CHECK = "check";

    private static final Duration LIMIT = Duration.ofSeconds(20);
    private static final int PAIRS = 10_000;
    private static final int OUTSTANDING = 256;

    private final QuorateClient client;
    private final CallTally tally = new CallTally();
    private final AtomicLong lastBooking = new AtomicLong();

    private BankClient(QuorateClient client) {
        this.client = client;
    }

    /// Opens the accounts, and runs until its input ends.
    ///
    /// @param args the addresses of the nodes
    public static void main(String[] args) throws IOException {
        try (QuorateClient client = QuorateClient.builder(args).connect()) {
            BankClient bank = new BankClient(client);
            var _ = bank.sum(0, ACCOUNTS, BankClient::account, new BankNode.Add(0));
            BenchProcess.answer(words ->
                    words.getFirst().equals(CHECK)
                            ? bank.check()
                            : bank.tally.measure(
                                    BankLoad.valueOf(words.getFirst()),
                                    Duration.ofMillis(Long.parseLong(words.getLast())),
                                    bank::call));
        }
    }

    private static String account(int number) {
        return "account" + number;
    }

    private static String teller(int number) {
        return "teller" + number;
    }

    private static String branch(int number) {
        return "branch" + number;
    }

    private static String payer(int pair) {
        return "{" + pair + "}payer";
    }

    private static String payee(int pair) {
        return "{" + pair + "}payee";
    }

    private void call(Call call, int thread) throws InterruptedException {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        int number = random.nextInt(ACCOUNTS);
        long _ =
                switch (call) {
                    case READ ->
                            client.entity(BankNode.TYPE, account(number))
                                    .ask(new BankNode.Balance());
                    case UPDATE -> {
                        tally.deposited(number);
                        yield client.entity(BankNode.TYPE, account(number))
                                .ask(new BankNode.Add(1));
                    }
                    case HOT_KEY -> client.entity(BankNode.TYPE, "hot").ask(new BankNode.Add(1));
                    case MIXED -> throw new IllegalArgumentException("the tally draws its calls");
                    case TRANSFER -> client.call(anyTransfer());
                    case TRANSFERS ->
                            Stream.generate(() -> client.callAsync(anyTransfer()))
                                    .limit(BankLoad.IN_FLIGHT)
                                    .toList()
                                    .stream()
                                    .mapToLong(CompletableFuture::join)
                                    .sum();
                    case TPC_B -> {
                        tally.deposited(number);
                        yield client.call(
                                new BankNode.Deposit(
                                        account(number),
                                        teller(random.nextInt(BankLoad.TELLERS)),
                                        branch(random.nextInt(BankLoad.BRANCHES)),
                                        lastBooking.incrementAndGet()));
                    }
                    case TRANSFER_IN_SLOT ->
                            client.call(
                                    new BankNode.Transfer(
                                            payer(number % PAIRS), payee(number % PAIRS)));
                    case LOCK -> {
                        client.lock("lock" + thread).close();
                        yield 0L;
                    }
                };
    }

    private static BankNode.Transfer anyTransfer() {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        return new BankNode.Transfer(
                account(random.nextInt(ACCOUNTS / 2)),
                account(random.nextInt(ACCOUNTS / 2, ACCOUNTS)));
    }

    private String check() {
        BankNode.Balance balance = new BankNode.Balance();
        return tally.differenceFrom(
                new CallTally.Sums(
                        sum(0, ACCOUNTS / 2, BankClient::account, balance),
                        sum(ACCOUNTS / 2, ACCOUNTS, BankClient::account, balance),
                        sum(0, 1, _ -> "hot", balance),
                        sum(0, BankLoad.TELLERS, BankClient::teller, balance),
                        sum(0, BankLoad.BRANCHES, BankClient::branch, balance),
                        sum(0, ACCOUNTS, BankClient::account, new BankNode.Bookings()),
                        sum(0, PAIRS, BankClient::payer, balance),
                        sum(0, PAIRS, BankClient::payee, balance)));
    }

    /// Sends a message to many entities, and adds up the replies.
    private long sum(int from, int to, IntFunction<String> keys, Message<Long> message) {
        return IntStream.range(from, to)
                .mapToObj(number ->
                        client.entity(BankNode.TYPE, keys.apply(number))
                                .withDeadline(LIMIT)
                                .askAsync(message))
                .gather(Gatherers.windowFixed(OUTSTANDING))
                .mapToLong(some -> some.stream().mapToLong(CompletableFuture::join).sum())
                .sum();
    }
}
