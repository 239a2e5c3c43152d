<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.dynamo</groupId>
    <artifactId>dynamo-parent</artifactId>
    <version>0.1.0</version>
  </parent>

  <artifactId>dynamo-tests</artifactId>

  <name>Dynamo Tests</name>
  <description>The random simulation and its checkers, planted bugs, and the tests of whole clusters and of the repository. Not published.</description>

  <properties>
    <forkCount>2</forkCount>
    <maven.deploy.skip>true</maven.deploy.skip>
    <maven.javadoc.skip>true</maven.javadoc.skip>
    <maven.source.skip>true</maven.source.skip>
    <license.skipAddThirdParty>true</license.skipAddThirdParty>
    <gpg.skip>true</gpg.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.dynamo</groupId>
      <artifactId>dynamo-testkit</artifactId>
    </dependency>
    <dependency>
      <groupId>io.dynamo</groupId>
      <artifactId>dynamo-test-support</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.dynamo</groupId>
      <artifactId>dynamo-json</artifactId>
    </dependency>
    <!-- The snippets of the documents need these two. -->
    <dependency>
      <groupId>io.dynamo</groupId>
      <artifactId>dynamo-storage-rocksdb</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.dynamo</groupId>
      <artifactId>dynamo-transport-grpc</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.platform</groupId>
      <artifactId>junit-platform-launcher</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- For PackageCyclesTest. -->
    <dependency>
      <groupId>io.dynamo</groupId>
      <artifactId>dynamo-dashboard</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit-junit5</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- The simulator is as deterministic as core. -->
      <plugin>
        <groupId>de.thetaphi</groupId>
        <artifactId>forbiddenapis</artifactId>
        <executions>
          <execution>
            <id>forbidden-simulator</id>
            <phase>process-classes</phase>
            <goals>
              <goal>check</goal>
            </goals>
            <configuration>
              <signaturesFiles>
                <signaturesFile>${forbidden.dir}/core.txt</signaturesFile>
                <signaturesFile>${forbidden.dir}/core-time-and-threads.txt</signaturesFile>
                <signaturesFile>${forbidden.dir}/core-hash-order.txt</signaturesFile>
              </signaturesFiles>
              <includes>
                <include>io/dynamo/tests/sim/**</include>
                <include>io/dynamo/tests/check/**</include>
              </includes>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
