<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.dynamo</groupId>
    <artifactId>dynamo-parent</artifactId>
    <version>0.1.0</version>
  </parent>

  <artifactId>dynamo-test-support</artifactId>

  <name>Dynamo Test Support</name>
  <description>Child processes, free ports, certificates and other support for the tests of all modules. Not published.</description>

  <properties>
    <maven.deploy.skip>true</maven.deploy.skip>
    <maven.javadoc.skip>true</maven.javadoc.skip>
    <maven.source.skip>true</maven.source.skip>
    <license.skipAddThirdParty>true</license.skipAddThirdParty>
    <gpg.skip>true</gpg.skip>
    <!-- OutputOnFailure prints. -->
    <forbidden.output.skip>true</forbidden.output.skip>
  </properties>

  <!-- The tests of every module already have these. -->
  <dependencies>
    <dependency>
      <groupId>io.dynamo</groupId>
      <artifactId>dynamo-api</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>provided</scope>
    </dependency>
  </dependencies>
</project>
