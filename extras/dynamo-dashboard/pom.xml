<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.dynamo</groupId>
    <artifactId>dynamo-parent</artifactId>
    <version>0.1.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>dynamo-dashboard</artifactId>

  <name>Dynamo Dashboard</name>
  <description>A page and an HTTP API that show a running cluster.</description>

  <properties>
    <!-- It uses the HTTP server of the JDK, which is public but no part of Java SE. -->
    <forbidden.jdk>jdk-internal</forbidden.jdk>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.dynamo</groupId>
      <artifactId>dynamo-core</artifactId>
    </dependency>
    <dependency>
      <groupId>tools.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>io.dynamo</groupId>
      <artifactId>dynamo-test-support</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <id>arrows</id>
            <phase>verify</phase>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <bannedDependencies>
                  <message>dynamo-dashboard depends on api and core, and on no other module: the application chooses storage, transport, web server and logging.</message>
                  <excludes>
                    <exclude>io.dynamo:*:*:*:compile</exclude>
                    <exclude>io.dynamo:*:*:*:runtime</exclude>
                    <exclude>ch.qos.logback</exclude>
                    <exclude>org.rocksdb:*:*:*:compile</exclude>
                    <exclude>org.eclipse.jetty*</exclude>
                  </excludes>
                  <includes>
                    <include>io.dynamo:dynamo-api</include>
                    <include>io.dynamo:dynamo-core</include>
                  </includes>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
