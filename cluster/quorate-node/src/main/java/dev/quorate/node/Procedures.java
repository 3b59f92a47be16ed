package dev.quorate.node;

import dev.quorate.internal.entity.EntityFormats;
import dev.quorate.internal.node.call.Procedure;
import dev.quorate.message.Read;
import dev.quorate.message.Write;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JacksonModule;

/// The transactions and queries that clients may call by a message. Every node that serves clients
/// registers the same ones: see [Quorate#register(Procedures)]. Immutable.
///
/// ```java
/// Procedures.of().transaction(Checkout.class, checkout -> List.of(checkout.cart()), Shop::checkOut);
/// ```
public final class Procedures {
    private final EntityFormats formats;
    private final Map<String, Procedure> byName;

    private Procedures(EntityFormats formats, Map<String, Procedure> byName) {
        this.formats = formats;
        this.byName = byName;
    }

    /// No procedures yet.
    ///
    /// @param modules further modules of Jackson that messages and replies need
    public static Procedures of(JacksonModule... modules) {
        return new Procedures(new EntityFormats(List.of(modules)), Map.of());
    }

    /// Adds a transaction, which commits once for each call of a client; see
    /// [TransactionClient#transactOnce].
    ///
    /// @param keys those to lock at first. The first one must depend only on the message, because
    ///   its group keeps the result for retries
    public <M extends Write<R>, R extends @Nullable Object> Procedures transaction(
            Class<M> message, Function<M, List<String>> keys, BiFunction<Transaction, M, R> body) {
        return with(
                message,
                new Procedure.Transacts(
                        one -> keys.apply(message.cast(one)),
                        (transaction, one) -> body.apply(transaction, message.cast(one))));
    }

    /// Adds a query, which has a thread of its own and may use snapshots and [Quorate#queries]. A
    /// client may repeat it, so it must not write.
    public <M extends Read<R>, R extends @Nullable Object> Procedures query(
            Class<M> message, BiFunction<Quorate, M, R> body) {
        return with(
                message, new Procedure.Asks((node, one) -> body.apply(node, message.cast(one))));
    }

    private Procedures with(Class<?> message, Procedure.Body body) {
        Map<String, Procedure> all = new TreeMap<>(byName);
        if (all.put(message.getSimpleName(), Procedure.of(formats, message, body)) != null) {
            throw new IllegalArgumentException(
                    "two procedures have the name " + message.getSimpleName() + ": rename one");
        }
        return new Procedures(formats, all);
    }

    /// These and further procedures, which replace those with their names.
    Procedures and(Procedures further) {
        Map<String, Procedure> all = new TreeMap<>(byName);
        all.putAll(further.byName);
        return new Procedures(formats, all);
    }

    public Map<String, Procedure> byName() {
        return byName;
    }
}
