/// Operations on directories.
@NullMarked
package dev.quorate.app.files;

import org.jspecify.annotations.NullMarked;
