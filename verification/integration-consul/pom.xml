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
  <!-- Clients and programs that are made for Consul, run against Althing. -->
  <artifactId>althing-integration-consul</artifactId>

  <properties>
    <!-- Only the complete suite builds and tests this module. -->
    <tests.plain.skip>true</tests.plain.skip>
    <tests.extended.skip>false</tests.extended.skip>
    <tests.extended.tags/>
    <!-- With `all`, the tests of Consul's client for Go are downloaded if they are not in Go's module cache. -->
    <consul.tests>short</consul.tests>
    <spring-cloud-consul.version>5.0.2</spring-cloud-consul.version>
    <spring-cloud-config.version>5.0.2</spring-cloud-config.version>
    <!-- The version that this Spring Cloud is made for. -->
    <spring-boot.version>4.0.7</spring-boot.version>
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
      <groupId>com.google.code.gson</groupId>
      <artifactId>gson</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- The harness for comparisons with the original system. -->
    <dependency>
      <groupId>io.althing</groupId>
      <artifactId>althing-platform</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- Clients of Consul. -->
    <dependency>
      <groupId>org.kiwiproject</groupId>
      <artifactId>consul-client</artifactId>
      <version>1.12.2</version>
      <scope>test</scope>
      <exclusions>
        <!-- The same classes as in okhttp-jvm, in an older version. -->
        <exclusion>
          <groupId>com.squareup.okhttp3</groupId>
          <artifactId>okhttp</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>com.ecwid.consul</groupId>
      <artifactId>consul-api</artifactId>
      <version>${consul-api.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework.cloud</groupId>
      <artifactId>spring-cloud-starter-consul-config</artifactId>
      <version>${spring-cloud-consul.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework.cloud</groupId>
      <artifactId>spring-cloud-starter-consul-discovery</artifactId>
      <version>${spring-cloud-consul.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- No client of Consul, but it needs the same Spring Cloud, and shares a cluster with the others. -->
    <dependency>
      <groupId>org.springframework.cloud</groupId>
      <artifactId>spring-cloud-config-client</artifactId>
      <version>${spring-cloud-config.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-webmvc</artifactId>
      <version>${spring-boot.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <!-- The tests are in the folder of the protocol. They have a module of their own because the libraries of their clients
       cannot share a class path with the others. -->
  <build>
    <testSourceDirectory>../../protocols/consul/src/integration/java</testSourceDirectory>
    <testResources>
      <testResource>
        <directory>../../protocols/consul/src/integration/resources</directory>
      </testResource>
    </testResources>
    <plugins>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <consul.tests>${consul.tests}</consul.tests>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
