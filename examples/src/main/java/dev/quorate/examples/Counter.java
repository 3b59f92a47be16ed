package dev.quorate.examples;

import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.message.Write;
import dev.quorate.node.Quorate;
import java.nio.file.Path;

/// A number per key: a whole program with one entity type.
public final class Counter {
    record Add(long amount) implements Write<Long> {}

    static final Entity<Long> COUNTER =
            Entity.of("counter", 0L)
                    .onWrite(Add.class, (count, add) -> count.set(count.get() + add.amount()));

    void main(String[] args) {
        try (Quorate node = Quorate.startSingle(Path.of(args[0]), Entities.of(COUNTER))) {
            System.out.println("start " + node.entity(COUNTER, "starts").ask(new Add(1)));
        }
    }
}
