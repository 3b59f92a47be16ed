package dev.quorate.node.json;

import dev.quorate.types.BytesWriter;
import dev.quorate.types.Hash64;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/// The hash of an expression that [SymbolicExecution] has derived.
///
/// @param traits its own, and those of all operands
record Formula(long hash, Set<Trait> traits) {
    enum Trait {
        /// It depends on a value of the JSON.
        USES_INPUT,

        /// It reads a clock or random numbers.
        VARIES,

        /// It has code that is not inlined, such as a lambda, and that modifies existing objects.
        WRITES,

        /// It may depend on any field of the examined object, so equal formulas prove nothing.
        OPAQUE
    }

    static Formula of(String operation, Formula... operands) {
        return of(operation, List.of(operands));
    }

    static Formula of(String operation, List<Formula> operands) {
        BytesWriter all = new BytesWriter().text(operation);
        Set<Trait> traits = EnumSet.noneOf(Trait.class);
        for (Formula one : operands) {
            all.i64(one.hash());
            traits.addAll(one.traits());
        }
        return new Formula(Hash64.of(all.finish()), traits);
    }

    Formula with(Trait trait, boolean applies) {
        Set<Trait> more = EnumSet.of(trait);
        more.addAll(traits);
        return applies ? new Formula(hash, more) : this;
    }

    boolean has(Trait trait) {
        return traits.contains(trait);
    }

    boolean usesInput() {
        return has(Trait.USES_INPUT);
    }

    /// The hash in hexadecimal digits.
    @Override
    public String toString() {
        return Integer.toHexString((int) hash);
    }
}
