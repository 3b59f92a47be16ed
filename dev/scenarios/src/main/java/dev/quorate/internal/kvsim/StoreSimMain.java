package dev.quorate.internal.kvsim;

import dev.quorate.internal.sim.ApplicationScenario;
import dev.quorate.internal.sim.SimMain;
import java.util.List;
import java.util.stream.Stream;

/// The command `quorate sim`, with the scenarios of the store and of services.
public final class StoreSimMain {
    private StoreSimMain() {}

    /// See [SimMain#main(String[])].
    public static void main(String[] arguments) {
        SimMain.main(arguments, scenarios());
    }

    /// The scenario with this label.
    public static ApplicationScenario scenario(String label) {
        return scenarios().stream()
                .filter(one -> one.label().equals(label))
                .findFirst()
                .orElseThrow();
    }

    /// The scenarios of this module.
    public static List<ApplicationScenario> scenarios() {
        return Stream.<ApplicationScenario[]>of(
                        StoreScenario.values(),
                        CrossSlotScenario.values(),
                        PlainPortScenario.values(),
                        ServiceScenario.values(),
                        EngineScenario.values(),
                        TransactionScenario.values(),
                        BankScenario.values(),
                        ArchiveScenario.values(),
                        StandbyScenario.values(),
                        QueryScenario.values(),
                        GrayScenario.values(),
                        AccessScenario.values(),
                        EntityScenario.values(),
                        EffectScenario.values(),
                        MessageScenario.values(),
                        TaskScenario.values(),
                        IndexScenario.values(),
                        ClientScenario.values())
                .flatMap(Stream::of)
                .toList();
    }
}
