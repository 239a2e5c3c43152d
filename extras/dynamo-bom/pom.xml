<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.dynamo</groupId>
    <artifactId>dynamo-parent</artifactId>
    <version>0.1.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>dynamo-bom</artifactId>
  <packaging>pom</packaging>
  <name>Dynamo BOM</name>
  <description>Gives all modules of Dynamo the same version, and manages nothing else.</description>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.dynamo</groupId>
        <artifactId>dynamo-api</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.dynamo</groupId>
        <artifactId>dynamo-core</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.dynamo</groupId>
        <artifactId>dynamo-dashboard</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.dynamo</groupId>
        <artifactId>dynamo-json</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.dynamo</groupId>
        <artifactId>dynamo-server</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.dynamo</groupId>
        <artifactId>dynamo-spring-boot-starter</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.dynamo</groupId>
        <artifactId>dynamo-storage-rocksdb</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.dynamo</groupId>
        <artifactId>dynamo-testkit</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.dynamo</groupId>
        <artifactId>dynamo-transport-grpc</artifactId>
        <version>${project.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <plugins>
      <!-- Without its parent, whose versions of other libraries are not meant for applications. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>flatten-maven-plugin</artifactId>
        <configuration>
          <updatePomFile>true</updatePomFile>
          <pomElements>
            <dependencyManagement>interpolate</dependencyManagement>
            <dependencies>remove</dependencies>
          </pomElements>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
