/// Fuzzing of decoders, used by the tests of every module that reads bytes from outside.
///
/// Start with [dev.quorate.fuzz.FuzzTarget], then [dev.quorate.fuzz.Fuzzer]. Depends on the JDK
/// only.
@NullMarked
package dev.quorate.fuzz;

import org.jspecify.annotations.NullMarked;
