/// Operations on directories.
@NullMarked
package dev.quorate.internal.admin.files;

import org.jspecify.annotations.NullMarked;
