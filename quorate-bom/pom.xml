<?xml version="1.0" encoding="UTF-8"?>
<!-- Has no parent: importing it must not change the versions of other libraries of a project. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>dev.quorate</groupId>
  <artifactId>quorate-bom</artifactId>
  <version>0.5.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>Quorate BOM</name>
  <description>Versions of Quorate's modules, and of the Netty that they need.</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>dev.quorate</groupId><artifactId>quorate-core</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quorate</groupId><artifactId>quorate-storage</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quorate</groupId><artifactId>quorate-transport</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quorate</groupId><artifactId>quorate-node</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quorate</groupId><artifactId>quorate-listener</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quorate</groupId><artifactId>quorate-rows</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quorate</groupId><artifactId>quorate-messages</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quorate</groupId><artifactId>quorate-client</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quorate</groupId><artifactId>quorate-spring-boot-starter</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quorate</groupId><artifactId>quorate-entities</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quorate</groupId><artifactId>quorate-indexes</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quorate</groupId><artifactId>quorate-kv-sim</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quorate</groupId><artifactId>quorate-lua</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quorate</groupId><artifactId>quorate-kv</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quorate</groupId><artifactId>quorate-admin</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quorate</groupId><artifactId>quorate-services</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quorate</groupId><artifactId>quorate-json</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quorate</groupId><artifactId>quorate-backup</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quorate</groupId><artifactId>quorate-s3</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quorate</groupId><artifactId>quorate-sim</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quorate</groupId><artifactId>quorate-query</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quorate</groupId><artifactId>quorate-app</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.netty</groupId><artifactId>netty-bom</artifactId><version>4.2.22.Final</version><type>pom</type><scope>import</scope></dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <plugins>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-install-plugin</artifactId><version>3.2.0</version></plugin>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-deploy-plugin</artifactId><version>3.2.0</version></plugin>
    </plugins>
  </build>
</project>
