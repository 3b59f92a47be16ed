package dev.quorate.examples;

import dev.quorate.admin.NodeAdmin;
import dev.quorate.metadata.CatalogChange;
import dev.quorate.node.Quorate;
import dev.quorate.node.coordination.Catalog;
import dev.quorate.node.coordination.ClusterLock;
import dev.quorate.service.Services;
import dev.quorate.types.Bytes;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/// The ledger with an admin interface, and with commands for its catalog, settings and sequences.
public final class OperatedLedger {
    private OperatedLedger() {}

    public static void main(String[] args) throws Exception {
        ExampleNode.run(
                args,
                Services.of(ServiceLedger.SERVICE),
                node -> commands(node, Path.of(args[0], "node-" + args[1])));
    }

    private static ExampleNode.Commands commands(Quorate node, Path directory) {
        ExampleNode.Commands ledger = ServiceLedger.commands(node);
        List<String> catalog = new CopyOnWriteArrayList<>();
        var _ =
                node.catalog()
                        .listen(
                                0,
                                new Catalog.Listener() {
                                    @Override
                                    public void changed(CatalogChange change) {
                                        catalog.add(change.payload().toUtf8());
                                    }

                                    @Override
                                    public void replaced(long index, byte[] whole) {
                                        catalog.clear();
                                        catalog.add(Bytes.wrap(whole).toUtf8());
                                    }
                                });
        return words ->
                switch (words.getFirst()) {
                    case "admin" ->
                            NodeAdmin.start(
                                            node,
                                            directory,
                                            new InetSocketAddress(
                                                    InetAddress.getLoopbackAddress(),
                                                    Integer.parseInt(words.get(1))))
                                    .url();
                    case "define" -> {
                        byte[] first = Bytes.utf8("create books").toByteArray();
                        node.catalog().checkpoint(node.catalog().propose(first), first);
                        node.catalog().propose(Bytes.utf8("alter books").toByteArray());
                        node.settings().set("currency", "EUR");
                        yield "";
                    }
                    case "definitions" -> catalog + " " + node.settings().get("currency");
                    case "invoice" -> Long.toString(node.sequences().take("invoices", 1).first());
                    case "token" -> {
                        try (ClusterLock lock = node.coordination().lock("audit")) {
                            yield Long.toString(lock.token());
                        }
                    }
                    case "compacted" ->
                            Boolean.toString(
                                    node.status().groups().stream()
                                            .skip(1)
                                            .anyMatch(group -> group.firstIndex() > 1));
                    default -> ledger.execute(words);
                };
    }
}
