<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.balsa</groupId>
    <artifactId>balsa-parent</artifactId>
    <version>1.0.0-rc.1</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>balsa-interleavings</artifactId>
  <name>Balsa interleaving tests</name>
  <description>Explores the thread schedules of the lock-free code. Not published.</description>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <!-- Only one thread runs at a time, and switches are fastest on a single carrier. -->
    <surefire.jvm.args>-Djdk.virtualThreadScheduler.parallelism=1</surefire.jvm.args>
    <jacoco.skip>true</jacoco.skip>
    <!-- All tests are in the faults tier, so the other tiers need not start a JVM. -->
    <skipTests>true</skipTests>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.balsa</groupId>
      <artifactId>balsa-server</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <profiles>
    <profile>
      <id>faults</id>
      <activation>
        <property>
          <name>test</name>
        </property>
      </activation>
      <properties>
        <skipTests>false</skipTests>
      </properties>
    </profile>
  </profiles>
</project>
