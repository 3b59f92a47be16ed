package dev.quorate.internal.sim;

import dev.quorate.internal.sim.world.SimTrace;
import dev.quorate.internal.sim.world.Variant;

/// A seed with the edition of the simulator in which it runs.
record RecordedSeed(long number, int edition) {
    /// Reads `0x2a@1`, or `0x2a` for the present edition.
    ///
    /// @throws IllegalArgumentException with a message for the user, if the text is invalid
    static RecordedSeed parse(String text) {
        String[] parts = text.split("@", 2);
        long edition = parts.length == 1 ? Variant.EDITION : RecordedSeed.numberOf(parts[1]);
        if (edition < 1 || edition > Variant.EDITION) {
            throw new IllegalArgumentException(
                    text + " names an unknown edition; give 1 to " + Variant.EDITION);
        }
        return new RecordedSeed(RecordedSeed.numberOf(parts[0]), (int) edition);
    }

    static long numberOf(String text) {
        try {
            return text.startsWith("0x")
                    ? Long.parseUnsignedLong(text, 2, text.length(), 16)
                    : Long.parseLong(text);
        } catch (NumberFormatException malformed) {
            throw new IllegalArgumentException(
                    text + " is not a number; give decimal or 0x… digits", malformed);
        }
    }

    SeedDraw draw() {
        return new SeedDraw(number, Variant.AS_DRAWN.inEdition(edition), new SimTrace());
    }
}
