/// Runs the lints, tests and mutants of a built checkout from one queue, for `./build all`,
/// `./build subject` and `.ci/run`.
///
/// Start with [dev.quorate.suite.Suite]. Depends on JUnit only.
@NullMarked
package dev.quorate.suite;

import org.jspecify.annotations.NullMarked;
