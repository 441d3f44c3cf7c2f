<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.althing</groupId>
    <artifactId>althing</artifactId>
    <version>1.2.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <!-- Explores the interleavings of a member's threads with Fray. This is a module of its own, so that Fray's libraries
       are on no other class path. -->
  <artifactId>althing-threads</artifactId>

  <properties>
    <!-- Only the complete suite builds and tests this module. -->
    <tests.plain.skip>true</tests.plain.skip>
    <tests.extended.skip>false</tests.extended.skip>
    <tests.extended.tags/>
    <fray.version>0.9.2</fray.version>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.althing</groupId>
      <artifactId>althing-testkit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.althing</groupId>
      <artifactId>althing-simulation</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.pastalab.fray</groupId>
      <artifactId>fray-core</artifactId>
      <version>${fray.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- Fray's plug-in for jlink. Fray's plug-in for Maven is not used, because it would instrument a JDK in every build. -->
    <dependency>
      <groupId>org.pastalab.fray.instrumentation</groupId>
      <artifactId>fray-instrumentation-jdk</artifactId>
      <version>${fray.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.pastalab.fray</groupId>
      <artifactId>fray-jvmti-linux-x8664</artifactId>
      <version>${fray.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
