/// Spring Boot's auto-configuration of a client or a node, and the adapters of locks for ShedLock
/// and Spring Integration. Start at [dev.quorate.spring.QuorateClientAutoConfiguration].
@NullMarked
package dev.quorate.spring;

import org.jspecify.annotations.NullMarked;
