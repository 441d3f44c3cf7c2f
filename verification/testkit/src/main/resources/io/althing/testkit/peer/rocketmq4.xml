<?xml version="1.0" encoding="UTF-8"?>
<!-- The broker that the generated calls of classic clients are compared with. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.althing.peers</groupId>
  <artifactId>rocketmq</artifactId>
  <version>4.9.4</version>

  <dependencies>
    <dependency>
      <groupId>org.apache.rocketmq</groupId>
      <artifactId>rocketmq-broker</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>org.apache.rocketmq</groupId>
      <artifactId>rocketmq-namesrv</artifactId>
      <version>${project.version}</version>
    </dependency>
  </dependencies>
</project>
