<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>dev.quorate</groupId>
  <artifactId>quorate</artifactId>
  <version>0.5.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>Quorate</name>
  <description>Sharded, replicated, secured clusters for the JVM: bring a state machine.</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>

  <modules>
    <module>quorate-bom</module>
    <module>dev/checks</module>
    <module>dev/quorate-fuzz</module>
    <module>cluster/quorate-messages</module>
    <module>access/quorate-client</module>
    <module>cluster/quorate-core</module>
    <module>cluster/quorate-storage</module>
    <module>cluster/quorate-transport</module>
    <module>cluster/quorate-services</module>
    <module>cluster/quorate-json</module>
    <module>cluster/quorate-node</module>
    <module>state/quorate-backup</module>
    <module>access/quorate-listener</module>
    <module>state/quorate-rows</module>
    <module>access/quorate-lua</module>
    <module>access/quorate-kv</module>
    <module>access/quorate-admin</module>
    <module>state/quorate-s3</module>
    <module>testkit/quorate-sim</module>
    <module>state/quorate-entities</module>
    <module>state/quorate-query</module>
    <module>state/quorate-indexes</module>
    <module>access/quorate-spring-boot-starter</module>
    <module>testkit/quorate-kv-sim</module>
    <module>dev/cluster-scenarios</module>
    <module>quorate-app</module>
    <module>dev/scenarios</module>
    <module>dev/tutorial</module>
    <module>dev/types</module>
    <module>dev/quorate-bench</module>
    <module>dev/quorate-peers</module>
    <module>examples</module>
  </modules>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <!-- date of the files in archives, so that equal sources give equal archives -->
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>
    <assertj.version>3.27.7</assertj.version>
    <archunit.version>1.5.1</archunit.version>
    <awaitility.version>4.4.1</awaitility.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <aws.version>2.61.10</aws.version>
    <datasketches.version>9.1.0</datasketches.version>
    <duckdb.version>2.0.1.0</duckdb.version>
    <errorprone.version>2.54.0</errorprone.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <jackson.version>3.3.1</jackson.version>
    <japicmp.version>1.1.0</japicmp.version>
    <jctools.version>4.0.7</jctools.version>
    <jedis.version>8.0.2</jedis.version>
    <jgrapht.version>1.5.3</jgrapht.version>
    <jimfs.version>1.3.2</jimfs.version>
    <jspecify.version>1.0.1</jspecify.version>
    <jts.version>1.20.0</jts.version>
    <kotlin.version>2.5.0</kotlin.version>
    <lombok.version>1.18.48</lombok.version>
    <junit.version>6.1.3</junit.version>
    <lettuce.version>7.9.0.RELEASE</lettuce.version>
    <logback.version>1.6.10</logback.version>
    <lucene.version>10.6.1</lucene.version>
    <micrometer.version>1.18.1</micrometer.version>
    <nullaway.version>0.14.4</nullaway.version>
    <opentelemetry.version>1.69.1</opentelemetry.version>
    <picocli.version>4.7.7</picocli.version>
    <postgresql.version>42.7.15</postgresql.version>
    <redis-replicator.version>3.11.0</redis-replicator.version>
    <redisson.version>4.9.0</redisson.version>
    <roaring.version>2.0.0</roaring.version>
    <rocksdb.version>11.14.0</rocksdb.version>
    <slf4j.version>2.0.20</slf4j.version>
    <spring-session.version>4.2.0</spring-session.version>
    <sqlite.version>3.54.1.0</sqlite.version>
    <tpch.version>1.4</tpch.version>
    <!-- flags every JVM of ours runs with: native QUIC and RocksDB need native access -->
    <jvm.native>--enable-native-access=ALL-UNNAMED</jvm.native>
    <!-- without the second compiler, whose work pays only in tests that compute for minutes -->
    <surefire.args>-Xmx1g -XX:TieredStopAtLevel=1 -XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages</surefire.args>
    <!-- for modules whose tests only compute; only Linux has the option for huge pages -->
    <simulation.args>-Xms1g -Xmx1g -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=128m -XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages</simulation.args>
    <!-- added for the seeds, which compute for minutes in the second tier -->
    <scenarios.args/>
    <!-- the API; a jar without any names one class, because public repositories want Javadoc of each -->
    <javadoc.include>dev/quorate/**/*.java</javadoc.include>
    <javadoc.exclude>**/internal/**</javadoc.exclude>
    <!-- the archives and packages of quorate-app; the profiles `full` and `release` make them -->
    <archives.phase>none</archives.phase>
    <!-- Failsafe does not read -DskipTests itself -->
    <skipTests>false</skipTests>
    <skipITs>${skipTests}</skipITs>
    <!-- The first tier of tests, and its sizes; the profile `full` has the second. -->
    <tests.tags>!full</tests.tags>
    <service.seeds>3</service.seeds>
    <tables.seeds>1</tables.seeds>
    <!-- several classes at a time, in modules whose tests mostly wait, or for which all others wait -->
    <tests.parallel>false</tests.parallel>
    <tests.threads>2</tests.threads>
    <tests.junit>
      junit.jupiter.execution.parallel.enabled=${tests.parallel}
      junit.jupiter.execution.parallel.mode.default=same_thread
      junit.jupiter.execution.parallel.mode.classes.default=concurrent
      junit.jupiter.execution.parallel.config.strategy=fixed
      junit.jupiter.execution.parallel.config.fixed.parallelism=${tests.threads}
      junit.jupiter.execution.parallel.config.fixed.max-pool-size=${tests.threads}
    </tests.junit>
  </properties>

  <dependencyManagement>
    <dependencies>
      <!-- the published modules, and Netty -->
      <dependency><groupId>dev.quorate</groupId><artifactId>quorate-bom</artifactId><version>${project.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>dev.quorate</groupId><artifactId>quorate-fuzz</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.quorate</groupId><artifactId>quorate-bench</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>${jspecify.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><version>${logback.version}</version></dependency>
      <dependency><groupId>org.jctools</groupId><artifactId>jctools-core</artifactId><version>${jctools.version}</version></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcprov-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcutil-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
      <dependency><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId><version>${rocksdb.version}</version></dependency>
      <dependency><groupId>org.apache.lucene</groupId><artifactId>lucene-core</artifactId><version>${lucene.version}</version></dependency>
      <dependency><groupId>org.apache.lucene</groupId><artifactId>lucene-analysis-common</artifactId><version>${lucene.version}</version></dependency>
      <dependency><groupId>org.apache.datasketches</groupId><artifactId>datasketches-java</artifactId><version>${datasketches.version}</version></dependency>
      <dependency><groupId>org.locationtech.jts</groupId><artifactId>jts-core</artifactId><version>${jts.version}</version></dependency>
      <dependency><groupId>org.roaringbitmap</groupId><artifactId>RoaringBitmap</artifactId><version>${roaring.version}</version></dependency>
      <dependency><groupId>org.duckdb</groupId><artifactId>duckdb_jdbc</artifactId><version>${duckdb.version}</version></dependency>
      <dependency><groupId>org.jgrapht</groupId><artifactId>jgrapht-core</artifactId><version>${jgrapht.version}</version></dependency>
      <dependency><groupId>io.trino.tpch</groupId><artifactId>tpch</artifactId><version>${tpch.version}</version></dependency>
      <dependency><groupId>tools.jackson</groupId><artifactId>jackson-bom</artifactId><version>${jackson.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-jdk-platform-logging</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-exporter-otlp</artifactId><version>${opentelemetry.version}</version>
        <exclusions>
          <!-- only traces are exported, and with the HTTP client of the JDK -->
          <exclusion><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-exporter-sender-okhttp</artifactId></exclusion>
          <exclusion><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-sdk-metrics</artifactId></exclusion>
          <exclusion><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-sdk-logs</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-exporter-common</artifactId><version>${opentelemetry.version}</version></dependency>
      <dependency><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-exporter-sender-jdk</artifactId><version>${opentelemetry.version}</version></dependency>
      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-core</artifactId>
        <version>${micrometer.version}</version>
      </dependency>
      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-registry-prometheus</artifactId>
        <version>${micrometer.version}</version>
      </dependency>
      <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-observation</artifactId><version>${micrometer.version}</version></dependency>
      <dependency><groupId>com.moilioncircle</groupId><artifactId>redis-replicator</artifactId><version>${redis-replicator.version}</version></dependency>
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>${picocli.version}</version></dependency>
      <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId><version>${hdrhistogram.version}</version></dependency>
      <dependency><groupId>org.junit</groupId><artifactId>junit-bom</artifactId><version>${junit.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><version>${assertj.version}</version></dependency>
      <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><version>${archunit.version}</version></dependency>
      <dependency><groupId>com.github.siom79.japicmp</groupId><artifactId>japicmp</artifactId><version>${japicmp.version}</version>
        <exclusions>
          <!-- only for XML reports; its manifest names missing jars, which is a compiler warning -->
          <exclusion><groupId>org.glassfish.jaxb</groupId><artifactId>jaxb-runtime</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency><groupId>com.google.jimfs</groupId><artifactId>jimfs</artifactId><version>${jimfs.version}</version></dependency>
      <dependency><groupId>org.xerial</groupId><artifactId>sqlite-jdbc</artifactId><version>${sqlite.version}</version></dependency>
      <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><version>${awaitility.version}</version></dependency>
      <dependency><groupId>redis.clients</groupId><artifactId>jedis</artifactId><version>${jedis.version}</version></dependency>
      <dependency><groupId>io.lettuce</groupId><artifactId>lettuce-core</artifactId><version>${lettuce.version}</version></dependency>
      <dependency><groupId>org.redisson</groupId><artifactId>redisson</artifactId><version>${redisson.version}</version></dependency>
      <dependency><groupId>org.springframework.session</groupId><artifactId>spring-session-data-redis</artifactId><version>${spring-session.version}</version></dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <resources>
      <resource><directory>src/main/resources</directory></resource>
      <resource>
        <directory>${maven.multiModuleProjectDirectory}</directory>
        <includes><include>LICENSE</include></includes>
        <targetPath>META-INF</targetPath>
      </resource>
    </resources>
    <pluginManagement>
      <plugins>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-clean-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId><version>3.5.1</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-install-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-help-plugin</artifactId><version>3.6.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-deploy-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version>
          <executions>
            <execution>
              <!-- jar and target/lib together are what the `quorate` script runs -->
              <id>lib</id>
              <phase>package</phase>
              <goals><goal>copy-dependencies</goal></goals>
              <configuration>
                <includeScope>runtime</includeScope>
                <outputDirectory>${project.build.directory}/lib</outputDirectory>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
          <configuration>
            <fork>true</fork>
            <executable>${java.home}/bin/javac</executable>
            <showWarnings>true</showWarnings>
            <compilerArgs>
              <!-- a process per module: its own compiling by the second compiler would never pay -->
              <arg>-J-XX:TieredStopAtLevel=1</arg>
              <arg>-J-XX:+UseSerialGC</arg>
              <arg>-J-Xms512m</arg>
              <arg>-J-Xmn384m</arg>
              <!-- only Linux has the option for huge pages -->
              <arg>-J-XX:+IgnoreUnrecognizedVMOptions</arg>
              <arg>-J-XX:+UseTransparentHugePages</arg>
              <arg>-Xlint:all,-processing,-requires-automatic,-requires-transitive-automatic,-module,-exports</arg>
              <arg>-Werror</arg>
            </compilerArgs>
          </configuration>
          <executions>
            <execution>
              <!-- tests use the class path; ModulePathIT runs the modules -->
              <id>default-testCompile</id>
              <configuration>
                <useModulePath>false</useModulePath>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.7.0</version>
          <configuration>
            <!-- One test process per module: modules run side by side, see .mvn/maven.config. -->
            <forkCount>1</forkCount>
            <trimStackTrace>false</trimStackTrace>
            <useModulePath>false</useModulePath>
            <argLine>${surefire.args} ${jvm.native}</argLine>
            <systemPropertyVariables>
              <service.seeds>${service.seeds}</service.seeds>
              <tables.seeds>${tables.seeds}</tables.seeds>
            </systemPropertyVariables>
            <groups>${tests.tags}</groups>
            <properties><configurationParameters>${tests.junit}</configurationParameters></properties>
            <environmentVariables>
              <!-- Java takes the encoding of file names from here; a plain shell may not set it. -->
              <LC_ALL>C.UTF-8</LC_ALL>
            </environmentVariables>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-failsafe-plugin</artifactId>
          <version>3.7.0</version>
          <configuration>
            <trimStackTrace>false</trimStackTrace>
            <useModulePath>false</useModulePath>
            <argLine>${surefire.args} ${jvm.native}</argLine>
            <groups>${tests.tags}</groups>
            <properties><configurationParameters>${tests.junit}</configurationParameters></properties>
            <environmentVariables>
              <!-- Java takes the encoding of file names from here; a plain shell may not set it. -->
              <LC_ALL>C.UTF-8</LC_ALL>
            </environmentVariables>
          </configuration>
          <executions>
            <execution>
              <goals>
                <goal>integration-test</goal>
                <goal>verify</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-assembly-plugin</artifactId><version>3.8.0</version></plugin>
        <plugin><groupId>org.vafer</groupId><artifactId>jdeb</artifactId><version>1.15</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-source-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-javadoc-plugin</artifactId>
          <version>3.12.0</version>
        </plugin>
        <plugin><groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId><version>3.8.1</version></plugin>
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>3.12.0</version>
          <configuration>
            <java>
              <googleJavaFormat>
                <version>2.0.0</version>
                <style>AOSP</style>
                <reflowLongStrings>true</reflowLongStrings>
              </googleJavaFormat>
              <removeUnusedImports/>
            </java>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-clean-plugin</artifactId>
        <executions>
          <execution>
            <!-- after an update of a library, its old jar would stay on the class path and in packages -->
            <id>old-libraries</id>
            <phase>prepare-package</phase>
            <goals><goal>clean</goal></goals>
            <configuration>
              <excludeDefaultDirectories>true</excludeDefaultDirectories>
              <filesets>
                <fileset><directory>${project.build.directory}/lib</directory></fileset>
              </filesets>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.8.0</version>
        <executions>
          <execution>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <requireJavaVersion>
                  <version>[25,)</version>
                  <message>Quorate needs JDK 25 or later, and Maven runs on ${java.version}. Set JAVA_HOME to a JDK 25.</message>
                </requireJavaVersion>
                <requireMavenVersion>
                  <version>[3.10,)</version>
                  <message>Quorate needs Maven 3.10 or later, and this is ${maven.version}. Install it from https://maven.apache.org.</message>
                </requireMavenVersion>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- the second tier of tests: docs/TESTING.md -->
      <id>full</id>
      <properties>
        <tests.tags>full | sized</tests.tags>
        <archives.phase>package</archives.phase>
        <scenarios.args>-XX:TieredStopAtLevel=4 -XX:ReservedCodeCacheSize=240m -XX:FreqInlineSize=60 -XX:MaxInlineLevel=6 -XX:InlineSmallCode=600</scenarios.args>
        <service.seeds>20</service.seeds>
        <tables.seeds>15</tables.seeds>
      </properties>
    </profile>
    <profile>
      <!-- a test that is named runs, whatever its tier -->
      <id>named-test</id>
      <activation><property><name>test</name></property></activation>
      <properties><tests.tags>any() | none()</tests.tags></properties>
    </profile>
    <profile>
      <id>named-it</id>
      <activation><property><name>it.test</name></property></activation>
      <properties><tests.tags>any() | none()</tests.tags></properties>
    </profile>
    <profile>
      <!-- for `./build check`, `lint` and `one`: Maven only writes the class paths, and tools/SourceTree.java compiles -->
      <id>lint</id>
      <properties>
        <maven.main.skip>true</maven.main.skip>
        <maven.resources.skip>true</maven.resources.skip>
        <maven.test.skip>true</maven.test.skip>
        <mdep.outputFile>target/lint/classpath</mdep.outputFile>
      </properties>
      <build>
        <!-- tests may run on the classes of the ordinary build meanwhile -->
        <directory>${project.basedir}/target/lint</directory>
        <plugins>
          <plugin>
            <groupId>com.diffplug.spotless</groupId>
            <artifactId>spotless-maven-plugin</artifactId>
            <executions>
              <execution>
                <phase>validate</phase>
                <goals><goal>check</goal></goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- for `./build release`: reproducible jars with sources, Javadoc and an SBOM, and the archives -->
      <id>release</id>
      <properties>
        <archives.phase>package</archives.phase>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.cyclonedx</groupId>
            <artifactId>cyclonedx-maven-plugin</artifactId>
            <version>2.9.3</version>
            <configuration>
              <outputFormat>json</outputFormat>
              <includeProvidedScope>false</includeProvidedScope>
            </configuration>
            <executions>
              <execution><phase>verify</phase><goals><goal>makeBom</goal></goals></execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-source-plugin</artifactId>
            <configuration>
              <!-- not in target/, where the scripts look for the program's jar -->
              <outputDirectory>${project.build.directory}/attached</outputDirectory>
            </configuration>
            <executions>
              <execution><goals><goal>jar-no-fork</goal></goals></execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-javadoc-plugin</artifactId>
            <configuration>
              <doclint>none</doclint>
              <sourceFileIncludes><include>${javadoc.include}</include></sourceFileIncludes>
              <sourceFileExcludes><exclude>${javadoc.exclude}</exclude></sourceFileExcludes>
              <!-- the module's own jar, for the classes whose sources are left out -->
              <additionalDependencies>
                <additionalDependency><groupId>${project.groupId}</groupId><artifactId>${project.artifactId}</artifactId><version>${project.version}</version></additionalDependency>
              </additionalDependencies>
              <!-- on the class path, since a descriptor also names the internal packages -->
              <legacyMode>true</legacyMode>
              <quiet>true</quiet>
              <jarOutputDirectory>${project.build.directory}/attached</jarOutputDirectory>
              <!-- tools/release.sh compiles it -->
              <doclet>ApiDoclet</doclet>
              <docletPath>${maven.multiModuleProjectDirectory}/target/doclet</docletPath>
              <additionalJOptions>
                <additionalJOption>-J-XX:TieredStopAtLevel=1</additionalJOption>
                <additionalJOption>-J--add-exports=jdk.javadoc/jdk.javadoc.internal.tool=ALL-UNNAMED</additionalJOption>
              </additionalJOptions>
            </configuration>
            <executions>
              <execution><goals><goal>jar</goal></goals></execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
