package dev.quorate.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.context.annotation.Import;
import org.springframework.test.context.TestPropertySource;

/// Gives the context of a Spring test a single node in a temporary directory, which is deleted with
/// the context. The node opens no ports, and of the properties `quorate.node` it uses only the
/// settings `limits.*`.
///
/// ```java
/// @SpringBootTest
/// @QuorateTest
/// class TicketsTest { … }
/// ```
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Inherited
@Import(TemporaryNodeConfiguration.class)
@TestPropertySource(properties = "quorate.node.directory=temporary")
public @interface QuorateTest {}
