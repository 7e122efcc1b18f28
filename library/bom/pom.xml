<?xml version="1.0" encoding="UTF-8"?>
<!--
  No parent: programs that import this would get its versions of Netty and others, too, instead of those of their framework.
-->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>dev.balsa</groupId>
  <artifactId>balsa-bom</artifactId>
  <version>0.1.0-SNAPSHOT</version>
  <packaging>pom</packaging>

  <name>Balsa versions</name>
  <description>One version for all libraries of Balsa in a program.</description>
  <url>https://balsa.dev</url>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0</url>
    </license>
  </licenses>
  <developers>
    <developer>
      <name>The developers of Balsa</name>
      <url>https://balsa.dev</url>
    </developer>
  </developers>
  <scm>
    <connection>scm:git:https://balsa.dev/balsa.git</connection>
    <url>https://balsa.dev</url>
  </scm>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>dev.balsa</groupId>
        <artifactId>balsa-core</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.balsa</groupId>
        <artifactId>balsa-log</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.balsa</groupId>
        <artifactId>balsa-node</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.balsa</groupId>
        <artifactId>balsa-net</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.balsa</groupId>
        <artifactId>balsa-kv</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.balsa</groupId>
        <artifactId>balsa</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.balsa</groupId>
        <artifactId>balsa-simulator</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.balsa</groupId>
        <artifactId>balsa-testkit</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.balsa</groupId>
        <artifactId>balsa-micrometer</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.balsa</groupId>
        <artifactId>balsa-opentelemetry</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.balsa</groupId>
        <artifactId>balsa-shedlock</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.balsa</groupId>
        <artifactId>balsa-spring-integration</artifactId>
        <version>${project.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>
</project>
