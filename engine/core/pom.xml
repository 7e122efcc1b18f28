<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.balsa</groupId>
    <artifactId>balsa-parent</artifactId>
    <version>1.0.0-rc.2</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>balsa-core</artifactId>
  <name>Balsa core</name>
  <description>The deterministic Raft core: events in, effects out, with no I/O, threads, clock or logger.</description>
</project>
