<?xml version="1.0" encoding="UTF-8"?>
<!-- The steps that build the console and the site of the docs. Maven runs them: pom.xml pins the tools and passes
     their paths as properties. A step is skipped if its stamp file is newer than all of its inputs. -->
<project name="console">
  <property name="checkout" location="../.."/>
  <property name="proto" location="${checkout}/api/src/main/proto"/>
  <property name="stamps" location="target/stamps"/>
  <property name="output" location="target/classes/io/althing/console"/>
  <property name="esbuild" location="target/tools/esbuild"/>
  <property name="node" location="target/test-tools/driver/${node.platform}/node"/>

  <!-- Stamps get the start time of the build, so that a file that is saved during the build counts as changed. The offset
       cancels the tolerance of one second with which Ant compares times. -->
  <property name="time.format" value="yyyy-MM-dd HH:mm:ss.SSS Z"/>
  <tstamp>
    <format property="start" pattern="${time.format}" offset="-1" unit="second"/>
  </tstamp>

  <!-- Sets the property STEP.current if no input has changed. Inputs include folders, which show that a file is deleted. -->
  <macrodef name="check">
    <attribute name="step"/>
    <element name="inputs" implicit="true"/>
    <sequential>
      <uptodate property="@{step}.current" targetfile="${stamps}/@{step}">
        <srcresources><inputs/></srcresources>
      </uptodate>
    </sequential>
  </macrodef>

  <macrodef name="finish">
    <attribute name="step"/>
    <sequential>
      <touch file="${stamps}/@{step}" datetime="${start}" pattern="${time.format}" mkdirs="true" verbose="false"/>
    </sequential>
  </macrodef>

  <presetdef name="generate">
    <java fork="true" failonerror="true">
      <jvmarg line="-XX:TieredStopAtLevel=1 -XX:+UseSerialGC ${jvm.access}"/>
      <classpath location="target/tools/classes"/>
      <classpath refid="maven.compile.classpath"/>
    </java>
  </presetdef>

  <target name="build" depends="tools, bundle, site"/>

  <target name="check-tools">
    <fail unless="esbuild.platform"
          message="The console can be built only on Linux and macOS with x86-64 or arm64, not on ${os.name} with ${os.arch}. Build the program on one of those platforms."/>
    <check step="tools">
      <fileset dir="." includes="pom.xml, build.xml, src/build/**"/>
    </check>
  </target>

  <target name="tools" depends="check-tools" unless="tools.current">
    <delete dir="target/tools"/>
    <delete dir="target/libraries"/>
    <mkdir dir="target/tools/classes"/>
    <unzip dest="target/libraries">
      <file file="${org.webjars.npm:preact:jar}"/>
      <file file="${org.webjars.npm:uplot:jar}"/>
      <file file="${org.webjars.npm:codemirror__commands:jar}"/>
      <file file="${org.webjars.npm:codemirror__language:jar}"/>
      <file file="${org.webjars.npm:codemirror__legacy-modes:jar}"/>
      <file file="${org.webjars.npm:codemirror__search:jar}"/>
      <file file="${org.webjars.npm:codemirror__state:jar}"/>
      <file file="${org.webjars.npm:codemirror__view:jar}"/>
      <file file="${org.webjars.npm:crelt:jar}"/>
      <file file="${org.webjars.npm:lezer__common:jar}"/>
      <file file="${org.webjars.npm:lezer__highlight:jar}"/>
      <file file="${org.webjars.npm:marijn__find-cluster-break:jar}"/>
      <file file="${org.webjars.npm:style-mod:jar}"/>
      <file file="${org.webjars.npm:w3c-keyname:jar}"/>
      <patternset includes="META-INF/resources/**"/>
      <regexpmapper from="^META-INF/resources/webjars/([^/]+)/[^/]+/(.+)" to="\1/\2"/>
    </unzip>
    <!-- uPlot 1.6.31 fixes CVE-2024-21489, but is not a WebJar yet. Like that release, skip the key __proto__ when
         options are copied or merged. Remove this with the next version of uPlot. -->
    <replace file="target/libraries/uplot/dist/uPlot.esm.js" encoding="UTF-8" failOnNoReplacements="true">
      <replacefilter token="for (let k in o)" value="for (let k in o) if (k != '__proto__')"/>
      <replacefilter token="for (let key in src)" value="for (let key in src) if (key != '__proto__')"/>
    </replace>
    <untar dest="target/tools">
      <gzipresource>
        <zipfileset src="${io.mvnpm:esbuild-java:jar}" includes="${esbuild.platform}-*.tgz"/>
      </gzipresource>
      <globmapper from="package/bin/*" to="*"/>
      <patternset includes="package/bin/esbuild"/>
    </untar>
    <copy file="${protoc.file}" tofile="target/tools/protoc"/>
    <unzip src="${com.google.protobuf:protobuf-java:jar}" dest="target/tools/include">
      <patternset includes="**/*.proto"/>
    </unzip>
    <chmod perm="+x" dir="target/tools" includes="esbuild, protoc"/>
    <javac srcdir="src/build/java" destdir="target/tools/classes" classpathref="maven.compile.classpath"
           encoding="UTF-8" debug="true" includeantruntime="false" createMissingPackageInfoClass="false">
      <compilerarg line="${javac.lint},-path -Werror -proc:none"/>
    </javac>
    <finish step="tools"/>
  </target>

  <target name="check-bundle">
    <check step="bundle">
      <fileset dir="." includes="target/stamps/tools, tsconfig.json, src/main/web/**"/>
      <dirset dir="src/main/web"/>
      <fileset dir="${proto}"/>
      <dirset dir="${proto}"/>
    </check>
  </target>

  <target name="bundle" depends="check-bundle" unless="bundle.current">
    <apply executable="${basedir}/target/tools/protoc" parallel="true" failonerror="true">
      <arg value="--proto_path=${proto}"/>
      <arg value="--proto_path=${basedir}/target/tools/include"/>
      <arg value="--descriptor_set_out=${basedir}/target/api.descriptors"/>
      <arg value="--include_imports"/>
      <fileset dir="${proto}" includes="althing/v1/*.proto"/>
    </apply>
    <delete dir="target/generated"/>
    <generate classname="io.althing.console.ApiGenerator">
      <arg file="target/api.descriptors"/>
      <arg file="target/generated"/>
    </generate>
    <!-- The names have no hashes: the member knows its files by name, and tags them by content. -->
    <exec executable="${esbuild}" failonerror="true">
      <arg line="console=src/main/web/main.tsx editor=src/main/web/editor/main.ts"/>
      <arg line="--bundle --minify --format=esm --target=es2022 --charset=utf8 --log-level=warning"/>
      <arg value="--outdir=${output}"/>
    </exec>
    <copy todir="${output}" flatten="true" overwrite="true">
      <fileset dir="src/main/web" includes="index.html, public/*"/>
    </copy>
    <!-- `./althing dist` puts these licences beside those of the Java libraries. -->
    <copy todir="${output}/licences" overwrite="true">
      <fileset dir="target/libraries" includes="*/LICENSE"/>
    </copy>
    <finish step="bundle"/>
  </target>

  <target name="check-site">
    <available property="site.built" file="target/docs-sources.txt"/>
    <check step="site">
      <fileset dir="." includes="target/stamps/tools, src/main/site/**"/>
      <dirset dir="src/main/site"/>
      <dirset dir="${checkout}/docs"/>
      <fileset dir="${checkout}" includes="docs/**">
        <includesfile name="${basedir}/target/docs-sources.txt" if="site.built"/>
      </fileset>
    </check>
  </target>

  <target name="site" depends="check-site" unless="site.current">
    <delete dir="${output}/docs"/>
    <copy todir="${output}/docs">
      <fileset dir="src/main/site/assets"/>
    </copy>
    <generate classname="io.althing.console.SiteGenerator">
      <arg file="${checkout}"/>
      <arg file="${output}/docs"/>
      <arg file="target/docs-sources.txt"/>
    </generate>
    <finish step="site"/>
  </target>

  <target name="check-test">
    <check step="test">
      <fileset dir="." includes="target/stamps/bundle, src/main/site/**, src/test/web/**"/>
    </check>
  </target>

  <target name="test" depends="check-test" unless="test.current">
    <chmod perm="+x" file="${node}"/>
    <exec executable="${node}" failonerror="true" taskname="tsc">
      <arg line="target/test-tools/typescript/lib/tsc.js"/>
    </exec>
    <delete dir="target/tests"/>
    <apply executable="${esbuild}" parallel="true" failonerror="true">
      <arg line="--bundle --format=esm --platform=node --main-fields=module,main --log-level=warning"/>
      <arg line="--outdir=target/tests --out-extension:.js=.mjs"/>
      <fileset dir="src/test/web" includes="*.test.*"/>
    </apply>
    <apply executable="${node}" parallel="true" failonerror="true" taskname="test">
      <arg line="--test --test-reporter=dot --import ./src/test/web/browser.mjs"/>
      <fileset dir="target/tests"/>
    </apply>
    <finish step="test"/>
  </target>
</project>
