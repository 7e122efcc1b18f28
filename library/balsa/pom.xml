<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.balsa</groupId>
    <artifactId>balsa-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>balsa</artifactId>
  <name>Balsa</name>
  <description>What programs depend on: replicated structures, with all that a member needs.</description>

  <dependencies>
    <dependency>
      <groupId>dev.balsa</groupId>
      <artifactId>balsa-kv</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.balsa</groupId>
      <artifactId>balsa-net</artifactId>
    </dependency>
    <dependency>
      <groupId>tools.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
  </dependencies>

  <profiles>
    <profile>
      <id>system</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
            <executions>
              <!-- The same classes on the Netty that Spring Boot 3.5 brings. -->
              <execution>
                <id>netty-4.1</id>
                <goals>
                  <goal>test</goal>
                </goals>
                <configuration>
                  <includes>
                    <include>**/NettyTest.java</include>
                  </includes>
                  <reportNameSuffix>netty-4.1</reportNameSuffix>
                  <systemPropertyVariables>
                    <balsa.netty>4.1.</balsa.netty>
                  </systemPropertyVariables>
                  <classpathDependencyExcludes>
                    <classpathDependencyExclude>io.netty:*</classpathDependencyExclude>
                  </classpathDependencyExcludes>
                  <additionalClasspathDependencies>
                    <additionalClasspathDependency>
                      <groupId>io.netty</groupId>
                      <artifactId>netty-handler</artifactId>
                      <version>${version.netty-4.1}</version>
                    </additionalClasspathDependency>
                    <additionalClasspathDependency>
                      <groupId>io.netty</groupId>
                      <artifactId>netty-transport-classes-epoll</artifactId>
                      <version>${version.netty-4.1}</version>
                    </additionalClasspathDependency>
                  </additionalClasspathDependencies>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
