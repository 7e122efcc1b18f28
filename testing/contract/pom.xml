<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.balsa</groupId>
    <artifactId>balsa-parent</artifactId>
    <version>1.0.0-rc.1</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>balsa-contract</artifactId>
  <name>Balsa contract tests</name>
  <description>One test suite for the library's API, run on an embedded member and on clients of Balsa and etcd.</description>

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
      <artifactId>balsa-cli</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.balsa</groupId>
      <artifactId>balsa-faults</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
