package dev.quorate.examples.manual;

import dev.quorate.client.QuorateClient;
import dev.quorate.examples.manual.Customers.Account;
import dev.quorate.examples.manual.Customers.NoCredit;
import dev.quorate.examples.manual.Customers.Pay;
import dev.quorate.listener.QuorateListener;
import dev.quorate.lock.FencedLock;
import dev.quorate.lock.Leadership;
import dev.quorate.lock.Locks;
import dev.quorate.message.Refusal;
import dev.quorate.message.Write;
import dev.quorate.node.Procedures;
import dev.quorate.node.Quorate;
import dev.quorate.node.Transaction;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.LongConsumer;

/// The code of `docs/client.md`.
@SuppressWarnings("FutureReturnValueIgnored") // as applications write it
final class ClientExamples {
    private ClientExamples() {}

    record Settle(String from, String to) implements Write<Long> {}

    static final Procedures PROCEDURES =
            Procedures.of()
                    .transaction(
                            Settle.class, settle -> List.of(settle.from()), ClientExamples::settle);

    static Long settle(Transaction tx, Settle settle) {
        long credit = tx.ask(Customers.CUSTOMER, settle.from(), new Pay(0)).credit();
        tx.ask(Customers.CUSTOMER, settle.from(), new Pay(-credit));
        return tx.ask(Customers.CUSTOMER, settle.to(), new Pay(credit)).credit();
    }

    static QuorateListener serve(Quorate node) throws IOException {
        node.register(PROCEDURES);
        return QuorateListener.start(node);
    }

    static String shop(String... addresses) {
        try (QuorateClient client = QuorateClient.builder(addresses).connect()) {
            Account ada = client.entity("customer", "ada").ask(new Pay(20));
            client.batch()
                    .ask("customer", "ada", new Pay(-5))
                    .ask("customer", "bob", new Pay(5))
                    .commit();
            long bob = client.call(new Settle("ada", "bob"));
            return "ada had " + ada.credit() + ", bob has " + bob;
        } catch (Refusal refusal) {
            return "missing: " + refusal.reason(NoCredit.class).orElseThrow().missing();
        }
    }

    static void report(Locks locks, LongConsumer job, Runnable cancel) throws InterruptedException {
        try (FencedLock lock = locks.lock("report")) {
            lock.lost().thenRun(cancel); // also runs at the end of this block
            job.accept(lock.token());
        }
    }

    static Leadership reap(Locks locks, LongConsumer reaper) {
        return locks.whileLeader(
                "reaper", Duration.ofSeconds(5), term -> reaper.accept(term.token()));
    }
}
