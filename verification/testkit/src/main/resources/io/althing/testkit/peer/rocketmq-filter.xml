<?xml version="1.0" encoding="UTF-8"?>
<!-- A broker's parser of SQL filters, to compare with. MavenClassPath takes its class path from here. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.althing.peers</groupId>
  <artifactId>rocketmq-filter</artifactId>
  <version>5.5.0</version>

  <dependencies>
    <dependency>
      <groupId>org.apache.rocketmq</groupId>
      <artifactId>rocketmq-filter</artifactId>
      <version>${project.version}</version>
      <exclusions>
        <exclusion>
          <groupId>org.apache.rocketmq</groupId>
          <artifactId>rocketmq-common</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
  </dependencies>
</project>
