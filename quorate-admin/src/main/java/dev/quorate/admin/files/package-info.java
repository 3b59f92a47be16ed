/// Operations on directories.
@NullMarked
package dev.quorate.admin.files;

import org.jspecify.annotations.NullMarked;
