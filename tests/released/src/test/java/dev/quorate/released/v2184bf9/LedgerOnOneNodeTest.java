package dev.quorate.released.v2184bf9;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.Outcome;
import dev.quorate.api.ReadLevel;
import dev.quorate.node.Quorate;
import dev.quorate.node.Session;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A program that keeps a ledger on one node, and is started twice.
class LedgerOnOneNodeTest {
    private static final byte[] KEY = "alice".getBytes(StandardCharsets.UTF_8);

    @TempDir Path directory;

    @Test
    void aLedgerOnOneNodeSurvivesRestartsAndAMachineThatGoesBack() throws Exception {
        List<Ledger> ledgers = new ArrayList<>();
        try (Quorate node = start(ledgers)) {
            assertThat(text(node.shards().write(KEY, bytes("alice 100")).get())).isEqualTo("100");
            ledgers.forEach(Ledger::forget);
            Session session = node.shards().session();
            assertThat(session.write(KEY, bytes("alice -30"))).isInstanceOf(Outcome.Applied.class);
            assertThat(balance(node)).isEqualTo("70");
        }
        try (Quorate node = start(ledgers)) {
            assertThat(balance(node)).isEqualTo("70");
            assertThat(node.view().ready()).isTrue();
        }
    }

    private Quorate start(List<Ledger> ledgers) {
        return Quorate.startSingle(
                directory,
                group -> {
                    Ledger ledger = new Ledger(directory.resolve("data/ledger-" + group));
                    synchronized (ledgers) {
                        ledgers.add(ledger);
                    }
                    return ledger;
                });
    }

    private static String balance(Quorate node) throws Exception {
        return text(node.shards().read(KEY, KEY, ReadLevel.LINEARIZABLE).get());
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
