package dev.quorate.entity;

/// The reason of the refusal with which a task ends after the last attempt of its [RetryPolicy].
///
/// ```java
/// refusal.reason(AttemptsExhausted.class).isPresent()
/// ```
///
/// @param lastError why the last attempt has failed
public record AttemptsExhausted(int attempts, String lastError) {}
