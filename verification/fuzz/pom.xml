<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.althing</groupId>
    <artifactId>althing</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>althing-fuzz</artifactId>

  <properties>
    <!-- Files outside this module that its tests read. -->
    <tests.read>verification/clients/src/test/resources/golden
      verification/clients/src/test/resources/access-matrix.txt</tests.read>
    <!-- Jazzer takes 20 s of CPU time to instrument the classes. Without it, the tests named "slice" try the same
         inputs. -->
    <fuzz.excluded>jazzer</fuzz.excluded>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.althing</groupId>
      <artifactId>althing-platform</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.althing</groupId>
      <artifactId>althing-server</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.althing</groupId>
      <artifactId>althing-testkit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.code-intelligence</groupId>
      <artifactId>jazzer-junit</artifactId>
      <version>0.30.0</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <!-- Jazzer instruments what it fuzzes from within the process. -->
          <argLine>${jvm.access} -Xmx1g -XX:+EnableDynamicAgentLoading -Djdk.attach.allowAttachSelf=true ${tests.jit}</argLine>
          <excludedGroups>${fuzz.excluded}</excludedGroups>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>jazzer</id>
      <activation>
        <property>
          <name>env.JAZZER_FUZZ</name>
        </property>
      </activation>
      <properties>
        <fuzz.excluded/>
        <tests.jit/>
      </properties>
    </profile>
  </profiles>
</project>
