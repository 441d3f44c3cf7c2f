<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.althing</groupId>
    <artifactId>althing</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../pom.xml</relativePath>
  </parent>
  <!-- The simulations behind the console's Lab. -->
  <artifactId>althing-lab</artifactId>

  <properties>
    <!-- Files outside this module that its tests read. -->
    <tests.read>docs/understand/lab.md docs/understand/lab.zh.md</tests.read>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.althing</groupId>
      <artifactId>althing-raft</artifactId>
    </dependency>
    <dependency>
      <groupId>io.althing</groupId>
      <artifactId>althing-gossip</artifactId>
    </dependency>
    <dependency>
      <groupId>io.althing</groupId>
      <artifactId>althing-store</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-codec-http</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.code.gson</groupId>
      <artifactId>gson</artifactId>
    </dependency>
  </dependencies>
</project>
