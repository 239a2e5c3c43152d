<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.dynamo</groupId>
    <artifactId>examples</artifactId>
    <version>0.1.0</version>
  </parent>

  <artifactId>shopping-cart</artifactId>

  <name>Dynamo Shopping Cart</name>
  <description>The cart service of the paper, on embedded nodes.</description>

  <properties>
    <main.class>io.dynamo.examples.cart.Main</main.class>
    <!-- The JDK warns about protobuf 3.25, which calls sun.misc.Unsafe. -->
    <protobuf.version>4.37.1</protobuf.version>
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
      <artifactId>dynamo-dashboard</artifactId>
    </dependency>
    <dependency>
      <groupId>io.javalin</groupId>
      <artifactId>javalin</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-registry-prometheus</artifactId>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>io.dynamo</groupId>
      <artifactId>dynamo-testkit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.dynamo</groupId>
      <artifactId>dynamo-test-support</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.microsoft.playwright</groupId>
      <artifactId>playwright</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.microsoft.playwright</groupId>
      <artifactId>driver</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <finalName>shopping-cart</finalName>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
      </plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
      </plugin>
    </plugins>
  </build>
</project>
