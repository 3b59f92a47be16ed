<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.quorate</groupId>
    <artifactId>quorate</artifactId>
    <version>0.5.0-SNAPSHOT</version>
    <relativePath>../..</relativePath>
  </parent>
  <artifactId>scenarios</artifactId>
  <name>scenarios</name>
  <description>The scenarios of the store, entities, queries, clients and backups, their tests, and `quorate sim`.</description>

  <properties>
    <!-- not for other projects -->
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
    <maven.javadoc.skip>true</maven.javadoc.skip>
    <surefire.args>${simulation.args} ${scenarios.args}</surefire.args>
  </properties>

  <dependencies>
    <dependency><groupId>dev.quorate</groupId><artifactId>cluster-scenarios</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>dev.quorate</groupId><artifactId>quorate-client</artifactId></dependency>
    <dependency><groupId>dev.quorate</groupId><artifactId>quorate-indexes</artifactId></dependency>
    <dependency><groupId>dev.quorate</groupId><artifactId>quorate-kv</artifactId></dependency>
    <dependency><groupId>dev.quorate</groupId><artifactId>quorate-kv-sim</artifactId></dependency>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-nop</artifactId><version>${slf4j.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin><artifactId>maven-dependency-plugin</artifactId></plugin>
    </plugins>
  </build>
</project>
