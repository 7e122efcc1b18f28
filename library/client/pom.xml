<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.balsa</groupId>
    <artifactId>balsa-parent</artifactId>
    <version>1.0.0-rc.2</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>balsa-client</artifactId>
  <name>Balsa client</name>
  <description>The library's API for applications that connect to a Balsa or etcd cluster instead of embedding a member.</description>

  <dependencies>
    <dependency>
      <groupId>dev.balsa</groupId>
      <artifactId>balsa</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.balsa</groupId>
      <artifactId>balsa-etcd-client</artifactId>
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
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifestEntries>
              <Automatic-Module-Name>dev.balsa.client</Automatic-Module-Name>
            </manifestEntries>
          </archive>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>libraries</id>
      <build>
        <plugins>
          <!-- Maven Central requires a Javadoc jar, and the service provider is the only public class. -->
          <plugin>
            <artifactId>maven-javadoc-plugin</artifactId>
            <configuration>
              <sourceFileExcludes combine.self="override" />
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <id>other-versions</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
            <executions>
              <!-- Spring Boot 3.5 manages Netty, but not gRPC or protobuf. This also uses the oldest supported protobuf. -->
              <execution>
                <id>spring-boot-3.5</id>
                <goals>
                  <goal>test</goal>
                </goals>
                <configuration>
                  <groups>system</groups>
                  <includes>
                    <include>**/SecureEtcdTest.java</include>
                  </includes>
                  <!-- Unlike the other tests, this allows sun.misc.Unsafe, which protobuf 3.25 needs. -->
                  <argLine>-Xmx512m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -ea --sun-misc-unsafe-memory-access=allow --enable-native-access=ALL-UNNAMED</argLine>
                  <reportNameSuffix>spring-boot-3.5</reportNameSuffix>
                  <systemPropertyVariables>
                    <balsa.jars>netty-codec-http2-${version.netty-4.1} netty-common-${version.netty-4.1} protobuf-java-${version.protobuf-oldest}</balsa.jars>
                  </systemPropertyVariables>
                  <classpathDependencyExcludes>
                    <classpathDependencyExclude>io.netty:*</classpathDependencyExclude>
                    <classpathDependencyExclude>com.google.protobuf:*</classpathDependencyExclude>
                  </classpathDependencyExcludes>
                  <additionalClasspathDependencies>
                    <additionalClasspathDependency>
                      <groupId>io.netty</groupId>
                      <artifactId>netty-codec-http2</artifactId>
                      <version>${version.netty-4.1}</version>
                    </additionalClasspathDependency>
                    <additionalClasspathDependency>
                      <groupId>io.netty</groupId>
                      <artifactId>netty-handler-proxy</artifactId>
                      <version>${version.netty-4.1}</version>
                    </additionalClasspathDependency>
                    <additionalClasspathDependency>
                      <groupId>com.google.protobuf</groupId>
                      <artifactId>protobuf-java</artifactId>
                      <version>${version.protobuf-oldest}</version>
                    </additionalClasspathDependency>
                  </additionalClasspathDependencies>
                </configuration>
              </execution>
              <!-- Spring Boot 4 manages Netty 4.2 and protobuf 4, as this build does, and an older gRPC. -->
              <execution>
                <id>spring-boot-4</id>
                <goals>
                  <goal>test</goal>
                </goals>
                <configuration>
                  <groups>system</groups>
                  <includes>
                    <include>**/SecureEtcdTest.java</include>
                  </includes>
                  <reportNameSuffix>spring-boot-4</reportNameSuffix>
                  <systemPropertyVariables>
                    <balsa.jars>grpc-netty-${version.grpc-spring-boot-4} grpc-api-${version.grpc-spring-boot-4}</balsa.jars>
                  </systemPropertyVariables>
                  <classpathDependencyExcludes>
                    <classpathDependencyExclude>io.grpc:*</classpathDependencyExclude>
                    <classpathDependencyExclude>io.netty:*</classpathDependencyExclude>
                  </classpathDependencyExcludes>
                  <additionalClasspathDependencies>
                    <additionalClasspathDependency>
                      <groupId>io.grpc</groupId>
                      <artifactId>grpc-netty</artifactId>
                      <version>${version.grpc-spring-boot-4}</version>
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
