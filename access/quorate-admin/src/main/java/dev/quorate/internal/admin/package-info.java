/// What the admin interface knows about the program around it.
@NullMarked
package dev.quorate.internal.admin;

import org.jspecify.annotations.NullMarked;
