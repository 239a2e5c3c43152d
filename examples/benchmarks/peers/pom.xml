<?xml version="1.0" encoding="UTF-8"?>
<!-- Lists the jars of the harness, with a profile for each other store. cluster.py reads the class paths, and compiles the sources itself. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.dynamo.examples</groupId>
  <artifactId>peers</artifactId>
  <version>1</version>
  <packaging>pom</packaging>

  <dependencies>
    <dependency>
      <groupId>site.ycsb</groupId>
      <artifactId>core</artifactId>
      <version>0.17.0</version>
    </dependency>
    <dependency>
      <groupId>org.hdrhistogram</groupId>
      <artifactId>HdrHistogram</artifactId>
      <version>2.2.2</version>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <version>3.6.1</version>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- The library comes from the checkout, never from a repository. -->
      <id>Dynamo</id>
    </profile>
    <profile>
      <id>Hazelcast</id>
      <dependencies>
        <dependency>
          <groupId>com.hazelcast</groupId>
          <artifactId>hazelcast</artifactId>
          <version>5.7.0</version>
        </dependency>
      </dependencies>
    </profile>
    <profile>
      <id>Ignite</id>
      <dependencies>
        <dependency>
          <groupId>org.apache.ignite</groupId>
          <artifactId>ignite-core</artifactId>
          <version>2.18.0</version>
        </dependency>
      </dependencies>
    </profile>
    <profile>
      <id>Cassandra</id>
      <dependencies>
        <dependency>
          <groupId>org.apache.cassandra</groupId>
          <artifactId>cassandra-all</artifactId>
          <version>5.0.9</version>
        </dependency>
        <dependency>
          <groupId>org.apache.cassandra</groupId>
          <artifactId>java-driver-core</artifactId>
          <version>4.19.3</version>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
