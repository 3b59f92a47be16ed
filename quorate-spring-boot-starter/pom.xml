<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.quorate</groupId>
    <artifactId>quorate</artifactId>
    <version>0.5.0-SNAPSHOT</version>
  </parent>
  <artifactId>quorate-spring-boot-starter</artifactId>
  <name>quorate-spring-boot-starter</name>
  <description>A node or client of Quorate in a Spring Boot application.</description>

  <properties>
    <!-- as a client it runs on Java 17; the classes for a node are loaded only beside quorate-node -->
    <maven.compiler.release>17</maven.compiler.release>
    <maven.compiler.testRelease>25</maven.compiler.testRelease>
    <maven.compiler.parameters>true</maven.compiler.parameters>
    <!-- compiled against the oldest supported generation; the tests also run with the latest -->
    <shedlock.version>6.10.0</shedlock.version>
    <spring-boot.version>3.5.16</spring-boot.version>
    <spring-boot4.version>4.2.1</spring-boot4.version>
    <spring-integration.version>6.5.10</spring-integration.version>
  </properties>

  <dependencies>
    <dependency><groupId>dev.quorate</groupId><artifactId>quorate-client</artifactId></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-autoconfigure</artifactId><version>${spring-boot.version}</version></dependency>

    <!-- each is used if the application has it -->
    <dependency><groupId>dev.quorate</groupId><artifactId>quorate-entities</artifactId><optional>true</optional></dependency>
    <dependency><groupId>dev.quorate</groupId><artifactId>quorate-listener</artifactId><optional>true</optional></dependency>
    <dependency><groupId>dev.quorate</groupId><artifactId>quorate-admin</artifactId><optional>true</optional></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-actuator</artifactId><version>${spring-boot.version}</version><optional>true</optional></dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId><artifactId>spring-boot-health</artifactId><version>${spring-boot4.version}</version><optional>true</optional>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-core</artifactId><optional>true</optional></dependency>
    <dependency><groupId>net.javacrumbs.shedlock</groupId><artifactId>shedlock-core</artifactId><version>${shedlock.version}</version><optional>true</optional></dependency>
    <dependency><groupId>org.springframework.integration</groupId><artifactId>spring-integration-core</artifactId><version>${spring-integration.version}</version><optional>true</optional></dependency>

    <dependency><groupId>dev.quorate</groupId><artifactId>quorate-indexes</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-test</artifactId><version>${spring-boot.version}</version><scope>test</scope></dependency>
    <dependency><groupId>net.javacrumbs.shedlock</groupId><artifactId>shedlock-spring</artifactId><version>${shedlock.version}</version><scope>test</scope></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <executions>
          <!-- the same compiled tests, with the libraries of Spring Boot 4 -->
          <execution>
            <id>spring-boot-4</id>
            <goals><goal>test</goal></goals>
            <configuration>
              <reportNameSuffix>boot4</reportNameSuffix>
              <classpathDependencyExcludes>
                <exclude>org.springframework:*</exclude>
                <exclude>org.springframework.*:*</exclude>
                <exclude>net.javacrumbs.shedlock:*</exclude>
              </classpathDependencyExcludes>
              <additionalClasspathDependencies>
                <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-autoconfigure</artifactId><version>${spring-boot4.version}</version></dependency>
                <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-health</artifactId><version>${spring-boot4.version}</version></dependency>
                <dependency><groupId>org.springframework.integration</groupId><artifactId>spring-integration-core</artifactId><version>7.2.1</version></dependency>
                <dependency><groupId>net.javacrumbs.shedlock</groupId><artifactId>shedlock-spring</artifactId><version>7.12.0</version></dependency>
              </additionalClasspathDependencies>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
