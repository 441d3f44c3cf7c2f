<?xml version="1.0" encoding="UTF-8"?>
<!-- A broker to compare with. MavenClassPath takes its class path from here. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.althing.peers</groupId>
  <artifactId>kafka</artifactId>
  <version>3.9.1</version>

  <dependencies>
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>kafka_2.13</artifactId>
      <version>${project.version}</version>
    </dependency>
  </dependencies>
</project>
