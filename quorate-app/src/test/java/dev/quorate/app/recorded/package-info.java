/// Records the data of a release, and opens it with the current build: see `README.md` in the
/// resources' directory `released`.
///
/// All classes but the tests and [UnpackedRecording] also compile against earlier releases. Their
/// types, handlers and names belong to the recorded data, so do not change them.
@NullMarked
package dev.quorate.app.recorded;

import org.jspecify.annotations.NullMarked;
