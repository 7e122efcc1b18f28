<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.balsa</groupId>
    <artifactId>balsa-parent</artifactId>
    <version>1.0.0-rc.1</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>balsa-groups</artifactId>
  <name>Balsa groups</name>
  <description>Many Raft groups in one process, with shared threads, connections, and syncs.</description>

  <dependencies>
    <dependency>
      <groupId>dev.balsa</groupId>
      <artifactId>balsa-net</artifactId>
    </dependency>
  </dependencies>

  <profiles>
    <!-- The tests reuse the fault-injecting disk, the in-memory network, and the raw peer of the modules below. -->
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
          <artifactId>balsa-node</artifactId>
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
      </dependencies>
    </profile>
  </profiles>
</project>
