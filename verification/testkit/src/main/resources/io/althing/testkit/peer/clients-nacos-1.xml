<?xml version="1.0" encoding="UTF-8"?>
<!-- Nacos' client that uses only HTTP. Its classes have the same names as those of the client in clients.xml. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.althing.peers</groupId>
  <artifactId>clients-nacos-1</artifactId>
  <version>1.4.2</version>

  <dependencies>
    <dependency>
      <groupId>com.alibaba.nacos</groupId>
      <artifactId>nacos-client</artifactId>
      <version>${project.version}</version>
    </dependency>
  </dependencies>
</project>
