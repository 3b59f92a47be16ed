package dev.quorate.service;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// The version of a service that has added a class, a component or an enum constant to its commands
/// or queries. A request that uses the addition waits until every node has that version. A
/// component is unused while it has the value that it gets from older log entries, which lack it:
/// null, 0, false, or the default that the class puts in its place. That default must never change.
///
/// ```java
/// record Pay(long amount, @Since(2) long fee) implements Payment {}
/// ```
///
/// The highest number is the version of the service, which must never fall. The JSON codec reads
/// this annotation; other codecs override [Codec#version] and [Codec#versionOf].
///
/// Additions do not make replica checks fail during a rollout. Where the replies of two programs
/// differ, their states are compared instead. While a rollout removes or renames a field of the
/// state, only replicas with the same program are compared.
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.FIELD, ElementType.METHOD})
public @interface Since {
    /// The version; a service begins with 1.
    int value();
}
