<?xml version="1.0" encoding="UTF-8"?>
<!-- log of commands; a node replaces this configuration when it starts -->
<configuration>
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder class="ch.qos.logback.core.encoder.LayoutWrappingEncoder">
      <layout class="dev.quorate.app.EscapingLayout">
        <pattern>%-5level %logger{24} %msg%n</pattern>
      </layout>
    </encoder>
  </appender>
  <root level="WARN">
    <appender-ref ref="stderr"/>
  </root>
</configuration>
