package dev.quorate.message;

import com.fasterxml.jackson.annotation.JacksonAnnotationsInside;
import com.fasterxml.jackson.annotation.JsonIgnore;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Marks a component of a record that is neither stored nor sent, such as a cache. It returns as
/// null, 0 or false, unless the constructor computes it. In other classes, use `transient`.
///
/// A field with `@JsonIgnore` is different: a write fails if that would lose its content.
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.FIELD, ElementType.METHOD, ElementType.PARAMETER})
@JacksonAnnotationsInside
@JsonIgnore
public @interface Transient {}
