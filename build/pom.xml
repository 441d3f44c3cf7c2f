<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.althing</groupId>
    <artifactId>althing</artifactId>
    <version>1.2.0</version>
    <relativePath>../pom.xml</relativePath>
  </parent>
  <!-- The tools of the build, and a Maven repository with the published modules. The tools run from their sources
       before anything is built, so they may use only the JDK. -->
  <artifactId>althing-build</artifactId>

  <properties>
    <!-- Files outside this module that its tests read. -->
    <tests.read>ARCHITECTURE.md .github/workflows/nightly.yml docs verification/evidence ops
      README.md README.zh.md programs/migrate/src/main/java sdk/go/client.go sdk/python/pyproject.toml</tests.read>
    <!-- `./althing install` sets the user's local repository. -->
    <install.folder>${project.build.directory}/repository</install.folder>
    <tests.extended.skip>false</tests.extended.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.althing</groupId>
      <artifactId>althing-bom</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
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
    </dependency>
    <dependency>
      <groupId>io.althing</groupId>
      <artifactId>althing-tasks</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- The published modules, the modules that they need, and all POMs. A local repository gets other libraries from
           its usual sources. -->
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>repository</id>
            <phase>package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <includeGroupIds>io.althing</includeGroupIds>
              <outputDirectory>${install.folder}</outputDirectory>
              <useRepositoryLayout>true</useRepositoryLayout>
              <copyPom>true</copyPom>
              <addParentPoms>true</addParentPoms>
              <overWriteSnapshots>true</overWriteSnapshots>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- For `./althing install`: adds the server that althing-embedded runs on this machine. -->
    <profile>
      <id>server</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-antrun-plugin</artifactId>
            <executions>
              <execution>
                <id>server</id>
                <phase>package</phase>
                <goals>
                  <goal>run</goal>
                </goals>
                <configuration>
                  <target>
                    <exec executable="${java.home}/bin/java" failonerror="true">
                      <arg value="-cp"/>
                      <arg file="${project.build.outputDirectory}"/>
                      <arg value="io.althing.build.release.EmbeddedServer"/>
                      <arg file="${project.basedir}/.."/>
                      <arg file="${install.folder}"/>
                    </exec>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
