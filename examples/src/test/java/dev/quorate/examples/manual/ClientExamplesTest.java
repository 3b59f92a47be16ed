package dev.quorate.examples.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.assertj.core.api.Assertions.fail;
import static org.awaitility.Awaitility.await;

import dev.quorate.api.StateMachineFactory;
import dev.quorate.client.CallRejectedException;
import dev.quorate.client.ClientBatch;
import dev.quorate.client.ClientEntity;
import dev.quorate.client.ClientEvent;
import dev.quorate.client.ClientService;
import dev.quorate.client.ClientWatch;
import dev.quorate.client.QuorateClient;
import dev.quorate.client.RemoteLock;
import dev.quorate.entities.Entities;
import dev.quorate.examples.manual.Customers.Account;
import dev.quorate.examples.manual.Customers.Open;
import dev.quorate.examples.manual.Customers.Order;
import dev.quorate.examples.manual.Customers.Pay;
import dev.quorate.examples.manual.Customers.Place;
import dev.quorate.listener.QuorateListener;
import dev.quorate.lock.Leadership;
import dev.quorate.lock.Locks;
import dev.quorate.message.Recipient;
import dev.quorate.message.Refusal;
import dev.quorate.message.Write;
import dev.quorate.node.Quorate;
import dev.quorate.service.Services;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The client, through a socket, against a node with entities.
class ClientExamplesTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    @TempDir static Path directory;
    private static Quorate node;
    private static QuorateListener listener;
    private static QuorateClient client;

    record Undeclared() implements Write<Long> {}

    @BeforeAll
    static void start() throws IOException {
        node = single("entities", Entities.of(Customers.CUSTOMER));
        listener = ClientExamples.serve(node);
        client = connect(listener);
    }

    private static Quorate single(String name, StateMachineFactory machines) {
        return Quorate.builder(directory.resolve(name))
                .setting("redis.listen", "127.0.0.1:0")
                .machines(machines)
                .start();
    }

    private static String addressOf(QuorateListener served) {
        return "127.0.0.1:" + served.address().getPort();
    }

    private static QuorateClient connect(QuorateListener served) {
        return QuorateClient.builder(addressOf(served)).deadline(LIMIT).connect();
    }

    @AfterAll
    static void stop() {
        client.close();
        listener.close();
        node.close();
    }

    @Test
    void aMessageABatchAndAProcedureAreApplied() {
        assertThat(ClientExamples.shop(addressOf(listener))).isEqualTo("ada had 20, bob has 20");
    }

    @Test
    void aRefusalKeepsItsTypeAndUndoesItsBatch() {
        ClientBatch batch =
                client.batch()
                        .ask("customer", "eve", new Pay(5))
                        .ask("customer", "zoë", new Pay(-7));

        Refusal refusal = catchThrowableOfType(Refusal.class, batch::commit);

        assertThat(refusal.reason(Customers.NoCredit.class)).contains(new Customers.NoCredit(7));
        assertThat(client.entity("customer", "eve").askAsync(new Pay(0)).join())
                .isEqualTo(new Account(0));
    }

    @Test
    void nodesAndClientsShareAnIdempotencyKey() {
        for (Recipient one :
                List.of(
                        client.entity("customer", "once"),
                        node.entity(Customers.CUSTOMER, "once"))) {
            assertThat(one.once("payment-1").ask(new Pay(3))).isEqualTo(new Account(3));
        }
    }

    @Test
    void aWatchContinuesFromARead() {
        ClientEntity customer = client.entity("customer", "watched");
        customer.ask(new Pay(10));
        ClientEntity.Reading<List<Order>> read = customer.askWithPosition(new Open(0));
        customer.ask(new Place(new Order(1, 4)));
        List<Object> seen = new CopyOnWriteArrayList<>();

        try (ClientWatch _ =
                customer.watch(
                        read.position(),
                        event ->
                                seen.add(
                                        List.of(
                                                event.message(Place.class).orElseThrow(),
                                                event.reply(Account.class).orElseThrow())))) {
            await().atMost(LIMIT).until(() -> !seen.isEmpty());
        }

        assertThat(seen).containsExactly(List.of(new Place(new Order(1, 4)), new Account(6)));
        assertThat(customer.ask(new Open(0))).containsExactly(new Order(1, 4));
        ClientWatch failing =
                customer.watch(_ -> {
                    throw new IllegalStateException("of the consumer");
                });
        customer.ask(new Pay(1));
        assertThatThrownBy(failing.ended()::join).hasRootCauseMessage("of the consumer");
    }

    @Test
    void badInputIsRejectedWithItsCause() {
        assertThatThrownBy(() -> client.entity("costumer", "ada").ask(new Pay(1)))
                .isInstanceOf(CallRejectedException.class)
                .hasMessageContainingAll("UNKNOWN_TYPE", "only [customer]");
        assertThatThrownBy(() -> client.entity("customer", "ada").ask(new Undeclared()))
                .hasMessageContainingAll("UNKNOWN_MESSAGE", "Pay");
        assertThatThrownBy(() -> client.call(new Undeclared()))
                .hasMessageContaining("only [Settle]");
        assertThatThrownBy(() -> client.lock("x".repeat(300))).hasMessageContaining("256");
    }

    @Test
    void theSameCodeLocksAndLeadsOnANodeAndOnAClient() throws Exception {
        List<Long> tokens = new CopyOnWriteArrayList<>();
        for (Locks locks : List.of(client, node.coordination(), client)) {
            ClientExamples.report(locks, tokens::add, () -> {});
        }
        Leadership first = ClientExamples.reap(client, tokens::add);
        await().atMost(LIMIT).until(() -> tokens.size() > 3);
        try (Leadership second = ClientExamples.reap(node.coordination(), _ -> {})) {
            assertThat(client.leader("reaper").orElseThrow().token()).isEqualTo(tokens.get(3));
            assertThat(second.isLeader()).isFalse();
            first.close();
            await().atMost(LIMIT).until(second::isLeader);
        }
        assertThat(tokens.subList(0, 4)).isSorted().doesNotHaveDuplicates();
    }

    @Test
    void aCancelledWaiterLeavesTheQueueAndAClosedClientFreesItsClaims() throws Exception {
        RemoteLock held;
        CompletableFuture<RemoteLock> next;
        try (QuorateClient other = connect(listener)) {
            held = other.lock("queue");
            assertThat(other.announce("web", "10.0.0.1:80").token()).isPositive();
            assertThat(client.instances("web"))
                    .extracting(QuorateClient.Member::value)
                    .containsExactly("10.0.0.1:80");
            assertThat(client.tryLockAsync("queue", Duration.ZERO).join()).isEmpty();
            client.lockAsync("queue").cancel(false);
            assertThatThrownBy(client.lockAsync("queue").orTimeout(1, TimeUnit.MILLISECONDS)::join)
                    .hasCauseInstanceOf(TimeoutException.class);
            client.lockAsync("queue").complete(held);
            client.tryLockAsync("queue", LIMIT).complete(Optional.empty());
            next = client.lockAsync("queue");
        }
        try (RemoteLock lock = next.get(LIMIT.toSeconds(), TimeUnit.SECONDS)) {
            assertThat(lock.token()).isGreaterThan(held.token());
            assertThat(held.isHeld()).isFalse();
            assertThat(client.instances("web")).isEmpty();
        }
        assertThat(client.next("invoices")).isLessThan(client.next("invoices"));
    }

    @Test
    void aPositionOfAnotherClusterEndsTheWatch() throws IOException {
        String position = "";
        for (String name : List.of("earlier", "later")) {
            try (Quorate hosting = single(name, Services.of(Accounts.ACCOUNTS));
                    QuorateListener served = QuorateListener.start(hosting);
                    QuorateClient own = connect(served)) {
                ClientService<Long> accounts = own.service("accounts", Long.class);
                if (position.isEmpty()) {
                    position = accounts.readWithPosition("ada", new Accounts.Balance()).position();
                    continue;
                }
                try (ClientWatch watch = accounts.watch("ada", position, _ -> {})) {
                    assertThat(watch.ended())
                            .failsWithin(LIMIT)
                            .withThrowableThat()
                            .withMessageContaining("another cluster");
                }
            }
        }
    }

    @Test
    void aServiceIsWrittenReadAndWatched() throws IOException {
        try (Quorate hosting = single("services", Services.of(Accounts.ACCOUNTS));
                QuorateListener served = QuorateListener.start(hosting);
                QuorateClient own = connect(served)) {
            ClientService<Long> accounts = own.service("accounts", Long.class);
            assertThat(accounts.write("ada", new Accounts.Deposit(9))).isEqualTo(9);
            String position = accounts.readWithPosition("ada", new Accounts.Balance()).position();
            assertThat(
                            own.batch()
                                    .write(accounts, "ada", new Accounts.Withdraw(4))
                                    .write(accounts, "bob", new Accounts.Deposit(4))
                                    .read(accounts, "ada", new Accounts.Balance())
                                    .commit())
                    .containsExactly(5L, 4L, 5L);
            assertThat(
                            catchThrowableOfType(
                                            Refusal.class,
                                            () -> accounts.write("bob", new Accounts.Withdraw(5)))
                                    .reason(String.class))
                    .contains("bob has too little");
            try (ClientWatch failing = accounts.watch("ada", position, _ -> fail("no mirror"))) {
                assertThat(failing.ended()).failsWithin(LIMIT);
                position = failing.position();
            }
            CompletableFuture<ClientEvent> first = new CompletableFuture<>();
            try (ClientWatch _ = accounts.watch("ada", position, first::complete)) {
                assertThat(
                                first.orTimeout(LIMIT.toSeconds(), TimeUnit.SECONDS)
                                        .join()
                                        .message(Accounts.Payment.class))
                        .contains(new Accounts.Withdraw(4));
            }
        }
    }
}
