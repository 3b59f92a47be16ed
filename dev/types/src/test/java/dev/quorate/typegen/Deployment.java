package dev.quorate.typegen;

import dev.quorate.entities.EntityTester;
import dev.quorate.entity.Entity;
import dev.quorate.entity.EntityException;
import dev.quorate.message.Write;
import java.util.ArrayList;
import java.util.List;

/// Stores values with one program, and starts another on them.
final class Deployment {
    /// Stores the value with this number.
    record Store(int number) implements Write<Void> {}

    private final EntityTester<Object> first;
    private final List<Object> values;

    /// The numbers of the values that the first program can store.
    final List<Integer> stored = new ArrayList<>();

    Deployment(Entity<?> program, List<Object> values) {
        this.values = values;
        first = EntityTester.of(storing(program));
        for (int number = 0; number < values.size(); number++) {
            try {
                first.ask("" + number, new Store(number));
                stored.add(number);
            } catch (EntityException _) {
                // no cluster can have it
            }
        }
    }

    @SuppressWarnings("unchecked") // the values have its class
    private Entity<Object> storing(Entity<?> program) {
        return ((Entity<Object>) program)
                .onWrite(
                        Store.class,
                        (entity, store) -> {
                            entity.set(values.get(store.number()));
                            return null;
                        });
    }

    /// @throws EntityException if the start is refused
    EntityTester<Object> start(Entity<?> program) {
        return first.deploy(storing(program));
    }

    /// Empty if the program starts.
    String refusalOf(Entity<?> program) {
        try {
            var _ = start(program);
            return "";
        } catch (EntityException refused) {
            return String.valueOf(refused.getMessage());
        }
    }
}
