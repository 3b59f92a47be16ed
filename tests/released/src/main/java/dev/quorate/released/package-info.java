/// Holds what released versions offered to programs. The folder of a version is written once, at
/// its release, and never edited: what no longer compiles or passes there is a broken promise.
@NullMarked
package dev.quorate.released;

import org.jspecify.annotations.NullMarked;
