<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.quorate</groupId>
    <artifactId>quorate</artifactId>
    <version>0.5.0-SNAPSHOT</version>
    <relativePath>../..</relativePath>
  </parent>
  <artifactId>quorate-kv-sim</artifactId>
  <name>quorate-kv-sim</name>
  <description>The test kit for entities, which runs them in the simulator.</description>

  <dependencies>
    <dependency><groupId>dev.quorate</groupId><artifactId>quorate-entities</artifactId></dependency>
    <dependency><groupId>dev.quorate</groupId><artifactId>quorate-sim</artifactId></dependency>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
  </dependencies>
</project>
