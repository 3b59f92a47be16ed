package dev.quorate.fuzz;

import java.util.List;

/// A decoder of bytes from outside, with its valid inputs, expected errors and memory limit.
/// Usually a constant of an enum.
public interface FuzzTarget {
    /// Name of the target in findings, and of its file with saved inputs.
    String name();

    /// Decodes the input and checks the result.
    ///
    /// @return a text that differs between different paths through the decoder, for example the
    ///   type of the message; numbers in it are ignored
    /// @throws Exception if the input is refused, see [#refuses]; any other exception is a finding
    String run(byte[] input) throws Exception;

    /// Valid inputs.
    List<byte[]> seeds() throws Exception;

    /// Whether the exception is the expected one for invalid input.
    boolean refuses(Throwable thrown);

    /// Maximum number of bytes that decoding may allocate on the heap.
    long allocationMax(int inputBytes);

    /// Reports a finding unless the condition holds.
    static void require(boolean condition, String finding) {
        if (!condition) {
            throw new AssertionError(finding);
        }
    }
}
