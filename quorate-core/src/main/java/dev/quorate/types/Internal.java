package dev.quorate.types;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Marks a package that applications can reach, but that is not API as a whole. Use only those of
/// its classes that the Javadoc shows. The others are public for Quorate's own modules, and may
/// change in any release.
@Documented
@Retention(RetentionPolicy.CLASS)
@Target(ElementType.PACKAGE)
public @interface Internal {}
