package dev.quorate.node.json;

import dev.quorate.types.BytesWriter;
import dev.quorate.types.Hash64;
import java.util.List;

/// The hash of an expression that [SymbolicExecution] has derived.
///
/// @param usesInput whether it depends on a value of the JSON
/// @param varies whether it reads a clock, random numbers or the environment
record Formula(long hash, boolean usesInput, boolean varies) {
    static Formula of(String operation, Formula... operands) {
        return of(operation, List.of(operands));
    }

    static Formula of(String operation, List<Formula> operands) {
        BytesWriter all = new BytesWriter().text(operation);
        operands.forEach(one -> all.i64(one.hash()));
        return new Formula(
                Hash64.of(all.finish()),
                operands.stream().anyMatch(Formula::usesInput),
                operands.stream().anyMatch(Formula::varies));
    }

    /// The hash in hexadecimal digits.
    @Override
    public String toString() {
        return Integer.toHexString((int) hash);
    }
}
