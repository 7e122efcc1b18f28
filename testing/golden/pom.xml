<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.balsa</groupId>
    <artifactId>balsa-parent</artifactId>
    <version>1.0.0-rc.1</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>balsa-golden</artifactId>
  <name>Balsa golden files</name>
  <description>The stored and transmitted bytes of each cluster level, and their tests. Not published.</description>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.balsa</groupId>
      <artifactId>balsa-server</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.balsa</groupId>
      <artifactId>balsa-testkit</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
