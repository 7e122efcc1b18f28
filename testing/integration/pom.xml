<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.balsa</groupId>
    <artifactId>balsa-parent</artifactId>
    <version>1.0.0-rc.2</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>balsa-integration-tests</artifactId>
  <name>Balsa integration tests</name>
  <description>Tests that span modules: the contract of the library's API, golden files, fuzz targets and thread schedules. Not published.</description>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.balsa</groupId>
      <artifactId>balsa-client</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.balsa</groupId>
      <artifactId>balsa-server</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.balsa</groupId>
      <artifactId>balsa-faults</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.balsa</groupId>
      <artifactId>balsa-lab</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.balsa</groupId>
      <artifactId>balsa-testkit</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <profiles>
    <profile>
      <id>fixtures</id>
      <activation>
        <property>
          <name>!maven.test.skip</name>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>dev.balsa</groupId>
          <artifactId>balsa-log</artifactId>
          <version>${project.version}</version>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>dev.balsa</groupId>
          <artifactId>balsa-net</artifactId>
          <version>${project.version}</version>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>dev.balsa</groupId>
          <artifactId>balsa-server</artifactId>
          <version>${project.version}</version>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>dev.balsa</groupId>
          <artifactId>balsa-lab</artifactId>
          <version>${project.version}</version>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>

    <!-- Only BalsaServerTest needs the program, so the quick tier of this module does not wait for the tests of that one. -->
    <profile>
      <id>system</id>
      <activation>
        <property>
          <name>test</name>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>dev.balsa</groupId>
          <artifactId>balsa-cli</artifactId>
          <version>${project.version}</version>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>

    <!-- The interleaving tests run one thread at a time, and switches are fastest on a single carrier. -->
    <profile>
      <id>faults</id>
      <properties>
        <surefire.jvm.args>-Djdk.virtualThreadScheduler.parallelism=1</surefire.jvm.args>
      </properties>
    </profile>

    <!-- For bin/fuzz. Replaying the corpus does not need Jazzer, whose JUnit extension needs an agent. -->
    <profile>
      <id>fuzz</id>
      <dependencies>
        <dependency>
          <groupId>com.code-intelligence</groupId>
          <artifactId>jazzer</artifactId>
          <version>${version.jazzer}</version>
          <scope>test</scope>
        </dependency>
      </dependencies>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-dependency-plugin</artifactId>
            <version>${version.maven-dependency-plugin}</version>
            <executions>
              <execution>
                <phase>test-compile</phase>
                <goals>
                  <goal>build-classpath</goal>
                </goals>
                <configuration>
                  <outputFile>${project.build.directory}/class-path</outputFile>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
