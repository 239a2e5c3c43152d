<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.dynamo</groupId>
    <artifactId>examples</artifactId>
    <version>0.1.0</version>
  </parent>

  <artifactId>benchmarks</artifactId>

  <name>Dynamo Benchmarks</name>
  <description>JMH benchmarks of the parts.</description>

  <properties>
    <main.class>org.openjdk.jmh.Main</main.class>
    <!-- SoakIT is long enough for the optimizing compiler. -->
    <it.jit />
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.dynamo</groupId>
      <artifactId>dynamo-api</artifactId>
    </dependency>
    <dependency>
      <groupId>io.dynamo</groupId>
      <artifactId>dynamo-core</artifactId>
    </dependency>
    <dependency>
      <groupId>io.dynamo</groupId>
      <artifactId>dynamo-storage-rocksdb</artifactId>
    </dependency>
    <dependency>
      <groupId>io.dynamo</groupId>
      <artifactId>dynamo-transport-grpc</artifactId>
    </dependency>
    <dependency>
      <groupId>io.dynamo</groupId>
      <artifactId>dynamo-json</artifactId>
    </dependency>
    <dependency>
      <groupId>io.dynamo</groupId>
      <artifactId>dynamo-testkit</artifactId>
    </dependency>
    <dependency>
      <groupId>io.dynamo</groupId>
      <artifactId>dynamo-test-support</artifactId>
    </dependency>
    <dependency>
      <groupId>org.openjdk.jmh</groupId>
      <artifactId>jmh-core</artifactId>
    </dependency>
    <dependency>
      <groupId>org.knowm.xchart</groupId>
      <artifactId>xchart</artifactId>
    </dependency>
    <dependency>
      <groupId>org.hdrhistogram</groupId>
      <artifactId>HdrHistogram</artifactId>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>runtime</scope>
    </dependency>
  </dependencies>

  <build>
    <finalName>benchmarks</finalName>
    <plugins>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <id>default-compile</id>
            <configuration>
              <annotationProcessorPaths combine.children="append">
                <path>
                  <groupId>org.openjdk.jmh</groupId>
                  <artifactId>jmh-generator-annprocess</artifactId>
                  <version>${jmh.version}</version>
                </path>
              </annotationProcessorPaths>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
      </plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
      </plugin>
    </plugins>
  </build>
</project>
