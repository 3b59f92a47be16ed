import org.jspecify.annotations.NullMarked;

/// A client or node in Spring Boot. It uses what the application has of the other modules.
@NullMarked
open module dev.quorate.spring {
    requires static dev.quorate.admin;
    requires transitive dev.quorate.client;
    requires static dev.quorate.listener;
    requires static dev.quorate.entities;
    requires static micrometer.core;
    requires static net.javacrumbs.shedlock.core;
    requires static spring.aop;
    requires spring.beans;
    requires spring.boot;
    requires spring.boot.autoconfigure;
    requires static spring.boot.health;
    requires spring.context;
    requires spring.core;
    requires static spring.integration.core;
    requires static spring.test;

    exports dev.quorate.spring;
}
