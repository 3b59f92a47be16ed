package dev.quorate.kvsim;

import dev.quorate.sim.SimMain;
import java.util.List;

/// The command `quorate sim`, with the scenarios of the store.
public final class StoreSimMain {
    private StoreSimMain() {}

    /// See [SimMain#main(String[])].
    public static void main(String[] arguments) {
        SimMain.main(arguments, List.of(StoreScenario.values()));
    }
}
