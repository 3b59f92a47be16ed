package dev.quorate.node;

import dev.quorate.entity.Entity;
import dev.quorate.message.Read;
import dev.quorate.message.Refusal;
import dev.quorate.message.Write;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Values that have at most one owner in the cluster, such as e-mail addresses. Each claimed value
/// is an entity, which the owner's transaction writes. Immutable.
///
/// ```java
/// static final Unique EMAIL = Unique.of("email");   // host EMAIL.entity()
///
/// node.transact(tx -> {
///     EMAIL.claim(tx, address, id);
///     return tx.ask(CUSTOMER, id, new Register(address));
/// });
/// ```
///
/// Values are compared exactly, so normalize their case first.
public final class Unique {
    private final Entity<String> entity;

    /// The reason of a refused claim.
    public record Taken(String type, String value) {}

    /// Takes a value that is free, or that this owner has. Others refuse it with [Taken].
    public record Claim(String owner) implements Write<Boolean> {
        public Claim {
            if (owner.isEmpty()) {
                throw new IllegalArgumentException("an owner must not be empty");
            }
        }
    }

    /// Frees a value if this owner has it, and says whether it had.
    public record Release(String owner) implements Write<Boolean> {}

    /// Asks for the owner; empty for none.
    public record Owner() implements Read<Optional<String>> {}

    private Unique(String name) {
        entity =
                Entity.of(name, "")
                        .onWrite(
                                Claim.class,
                                (value, claim) -> {
                                    if (value.exists() && !value.get().equals(claim.owner())) {
                                        throw new Refusal(new Taken(name, value.key()));
                                    }
                                    value.set(claim.owner());
                                    return true;
                                })
                        .onWrite(
                                Release.class,
                                (value, release) -> {
                                    boolean isOwner =
                                            value.exists() && value.get().equals(release.owner());
                                    if (isOwner) {
                                        value.delete();
                                    }
                                    return isOwner;
                                })
                        .onRead(
                                Owner.class,
                                (value, _) ->
                                        value.exists()
                                                ? Optional.of(value.get())
                                                : Optional.empty());
    }

    /// Defines a set of values.
    ///
    /// @param name of its entity type
    public static Unique of(String name) {
        return new Unique(name);
    }

    /// The type that nodes must host. Its keys are the values.
    public Entity<String> entity() {
        return entity;
    }

    /// Takes a value for an owner, who may have it already.
    ///
    /// @throws Refusal with the reason [Taken] if another owner has it
    public void claim(Transaction transaction, String value, String owner) {
        var _ = transaction.ask(entity, value, new Claim(owner));
    }

    /// Frees a value, unless another owner has it.
    ///
    /// @param value null if the owner has none
    public void release(Transaction transaction, @Nullable String value, String owner) {
        if (value != null) {
            var _ = transaction.ask(entity, value, new Release(owner));
        }
    }
}
