package dev.quorate.entities;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.entity.Entity;
import dev.quorate.entity.Sorted;
import dev.quorate.message.Read;
import dev.quorate.message.Write;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Each documented type in each position.
class ReplyTypesTest {
    enum Colour {
        RED
    }

    sealed interface Figure {
        record Dot(int x) implements Figure {}
    }

    record All(
            Optional<Figure> figure,
            List<Colour> colours,
            Map<String, Optional<Long>> numbers,
            Instant time,
            BigDecimal price) {}

    record Put(All all) implements Write<All> {}

    record Element() implements Read<Optional<All>> {}

    record AnyFigure() implements Read<Optional<Figure>> {}

    record Figures() implements Write<List<Figure>> {}

    record Numbers() implements Read<Map<String, Optional<Long>>> {}

    record FirstNumber() implements Write<Optional<Long>> {}

    record Time() implements Read<Instant> {}

    private static final Sorted<String, All> BY_NAME = Sorted.of("all", String.class, All.class);
    private static final All NONE =
            new All(Optional.empty(), List.of(), Map.of(), Instant.EPOCH, BigDecimal.ZERO);

    private final EntityTester<All> tester =
            EntityTester.of(
                    Entity.of("t", NONE)
                            .with(BY_NAME)
                            .onWrite(
                                    Put.class,
                                    (one, put) -> {
                                        one.put(BY_NAME, "a", put.all());
                                        return one.set(put.all());
                                    })
                            .onRead(
                                    Element.class,
                                    (one, _) -> one.range(BY_NAME).values().stream().findFirst())
                            .onRead(AnyFigure.class, (one, _) -> one.get().figure())
                            .onWrite(
                                    Figures.class, (one, _) -> one.get().figure().stream().toList())
                            .onRead(Numbers.class, (one, _) -> one.get().numbers())
                            .onWrite(
                                    FirstNumber.class,
                                    (one, _) ->
                                            one.get().numbers().getOrDefault("a", Optional.empty()))
                            .onRead(Time.class, (one, _) -> one.get().time()));

    @Test
    void messagesValuesElementsAndRepliesKeepTheirContent() {
        assertThat(tester.ask("k", new Element())).isEmpty();
        assertThat(tester.ask("k", new FirstNumber())).isEmpty();

        Figure dot = new Figure.Dot(3);
        All all =
                new All(
                        Optional.of(dot),
                        List.of(Colour.RED),
                        Map.of("a", Optional.of(1L), "b", Optional.empty()),
                        Instant.ofEpochSecond(5, 6),
                        new BigDecimal("1.50"));
        assertThat(tester.ask("k", new Put(all))).isEqualTo(all);
        assertThat(tester.ask("k", new Element())).contains(all);
        assertThat(tester.ask("k", new AnyFigure())).contains(dot);
        assertThat(tester.ask("k", new Figures())).containsExactly(dot);
        assertThat(tester.ask("k", new Numbers())).isEqualTo(all.numbers());
        assertThat(tester.ask("k", new FirstNumber())).contains(1L);
        assertThat(tester.ask("k", new Time())).isEqualTo(all.time());
    }
}
