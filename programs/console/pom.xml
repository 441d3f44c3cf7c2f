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
  <artifactId>althing-console</artifactId>

  <properties>
    <skipTests>false</skipTests>
    <!-- Files outside this module that its tests read. -->
    <tests.read>api/src/main/proto</tests.read>
  </properties>

  <build>
    <resources>
      <resource>
        <directory>${project.build.directory}/web</directory>
        <targetPath>io/althing/console</targetPath>
      </resource>
      <resource>
        <directory>${project.build.directory}/docs</directory>
        <targetPath>io/althing/console/docs</targetPath>
      </resource>
    </resources>
    <plugins>
      <!-- Runs npm only when needed: for the libraries when their list has changed, for the bundle when a source has,
           and for the site of the documentation when a page or a file that it shows has. -->
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>bundle</id>
            <phase>generate-resources</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target xmlns:if="ant:if" xmlns:unless="ant:unless">
                <uptodate property="libraries.current" srcfile="package-lock.json"
                          targetfile="node_modules/.package-lock.json"/>
                <uptodate property="bundle.current" targetfile="${project.build.directory}/web/index.html">
                  <srcfiles dir="${project.basedir}" includes="src/main/web/**,package-lock.json,*.mjs,vite.config.ts,tsconfig.json"/>
                  <srcfiles dir="${project.basedir}/../../api/src/main/proto"/>
                </uptodate>
                <available property="site.built" file="${project.build.directory}/docs-sources.txt"/>
                <uptodate property="site.current" targetfile="${project.build.directory}/docs/files.txt">
                  <srcfiles dir="${project.basedir}" includes="src/main/site/**,package-lock.json"/>
                  <srcfiles dir="${project.basedir}/../../docs"/>
                  <srcfiles dir="${project.basedir}/../.." includes="README.md">
                    <includesfile name="${project.build.directory}/docs-sources.txt" if="site.built"/>
                  </srcfiles>
                </uptodate>
                <condition property="all.current">
                  <and><isset property="bundle.current"/><isset property="site.current"/></and>
                </condition>
                <condition property="npm" value="npm.cmd" else="npm">
                  <os family="windows"/>
                </condition>
                <property environment="environment"/>
                <available property="npm.found" file="${npm}" filepath="${environment.PATH}"/>
                <fail unless:set="all.current">
The web console is built with Node.js 20.19 or newer and its npm, and npm is not on PATH.
  Debian, Ubuntu:  apt-get install nodejs npm        macOS:  brew install node        https://nodejs.org/en/download
                  <condition>
                    <not><isset property="npm.found"/></not>
                  </condition>
                </fail>
                <sequential unless:set="all.current">
                  <exec executable="${npm}" dir="${project.basedir}" failonerror="true" unless:set="libraries.current">
                    <arg line="ci --prefer-offline --no-audit --no-fund --loglevel=error"/>
                  </exec>
                  <exec executable="${npm}" dir="${project.basedir}" failonerror="true" unless:set="bundle.current">
                    <arg line="run build --silent"/>
                  </exec>
                  <sequential unless:set="site.current">
                    <!-- Maven would keep the copies of pages that no longer exist. -->
                    <delete dir="${project.build.outputDirectory}/io/althing/console/docs"/>
                    <exec executable="${npm}" dir="${project.basedir}" failonerror="true">
                      <arg line="run docs --silent"/>
                    </exec>
                  </sequential>
                </sequential>
              </target>
            </configuration>
          </execution>
          <execution>
            <id>tests</id>
            <phase>test</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <skip>${skipTests}</skip>
              <target xmlns:unless="ant:unless">
                <uptodate property="tests.current" targetfile="${project.build.directory}/tests/passed">
                  <srcfiles dir="${project.basedir}" includes="src/**,package-lock.json,*.mjs,*.ts,tsconfig.json"/>
                  <srcfiles dir="${project.basedir}/../../api/src/main/proto"/>
                </uptodate>
                <condition property="npm" value="npm.cmd" else="npm">
                  <os family="windows"/>
                </condition>
                <sequential unless:set="tests.current">
                  <exec executable="${npm}" dir="${project.basedir}" failonerror="true">
                    <arg line="test --silent"/>
                  </exec>
                  <touch file="${project.build.directory}/tests/passed"/>
                </sequential>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
