package dev.quorate.bench;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// What a thread of a node does, by the first 15 characters of its name, which Linux keeps.
enum ThreadKind {
    /// With few processors, the reactor and the links share one thread.
    REACTOR_AND_LINKS("quorate-loop"),
    REACTOR("quorate-reactor"),
    LINKS("quorate-dial", "quorate-accept"),
    JOURNAL("quorate-journal"),
    APPLY_LANES("quorate-apply"),
    CLIENT_LOOPS("quorate-kv"),
    VIRTUAL_THREADS("ForkJoinPool"),
    COMPACTION("rocksdb", "quorate-flush"),
    GC("VM Thread", "GC Thread", "G1 ", "ZWorker", "ZDriver", "Shenandoah"),
    JIT("C1 Compiler", "C2 Compiler"),
    OTHER;

    @SuppressWarnings("ImmutableEnumChecker") // List.of
    private final List<String> prefixes;

    ThreadKind(String... prefixes) {
        this.prefixes = List.of(prefixes);
    }

    static ThreadKind of(String name) {
        return Stream.of(values())
                .filter(kind -> kind.prefixes.stream().anyMatch(name::startsWith))
                .findFirst()
                .orElse(OTHER);
    }

    String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
