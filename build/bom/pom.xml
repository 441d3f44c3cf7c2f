<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <!-- No parent: a program that imports this would import the versions of all libraries that the parent manages. -->
  <groupId>io.althing</groupId>
  <artifactId>althing-bom</artifactId>
  <version>1.1.0</version>
  <packaging>pom</packaging>
  <name>Althing: versions of the published modules</name>
  <licenses>
    <license>
      <name>Apache-2.0</name>
    </license>
  </licenses>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.althing</groupId>
        <artifactId>althing-client</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.althing</groupId>
        <artifactId>althing-client-kotlin</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.althing</groupId>
        <artifactId>althing-kafka</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.althing</groupId>
        <artifactId>althing-spring-boot-starter</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.althing</groupId>
        <artifactId>althing-testkit</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.althing</groupId>
        <artifactId>althing-tasks</artifactId>
        <version>${project.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>
</project>
