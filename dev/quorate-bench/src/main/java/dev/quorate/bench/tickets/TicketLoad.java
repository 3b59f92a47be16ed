package dev.quorate.bench.tickets;

import dev.quorate.bench.load.ApplicationLoad;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/// The screens of a ticket system.
public enum TicketLoad implements ApplicationLoad {
    TICKET("a ticket by its key"),
    PAGE("a tenant's newest 20"),
    COUNTS("its counts by state"),
    SEARCH("a search within it"),
    WRITE("a write of an index"),
    MIX("the mix");

    /// The calls of the mix, each as often as its share.
    private static final List<TicketLoad> MIXED =
            Stream.of(
                            Collections.nCopies(11, TICKET),
                            Collections.nCopies(4, PAGE),
                            List.of(COUNTS, SEARCH),
                            Collections.nCopies(3, WRITE))
                    .flatMap(List::stream)
                    .toList();

    private final String label;

    TicketLoad(String label) {
        this.label = label;
    }

    @Override
    public String label() {
        return label;
    }

    @Override
    public int threads() {
        return THREADS_MAX;
    }

    /// What a thread does next, which is never the mix.
    TicketLoad nextCall() {
        return this == MIX ? MIXED.get(ThreadLocalRandom.current().nextInt(MIXED.size())) : this;
    }
}
