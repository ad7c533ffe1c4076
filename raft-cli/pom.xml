<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.balsa</groupId>
    <artifactId>balsa-parent</artifactId>
    <version>0.10.0</version>
  </parent>

  <artifactId>raft-cli</artifactId>
  <name>Balsa command line</name>
  <description>balsa.jar, the operator tool for any Balsa service</description>

  <properties>
    <test.jvms>2</test.jvms>
    <executable.name>balsa</executable.name>
    <executable.main>io.balsa.raft.cli.BalsaMain</executable.main>
    <bundled.libraries>hdrhistogram/ jackson/ logback/ micrometer/ picocli/ prometheus/ protobuf/ slf4j/</bundled.libraries>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>raft-remote</artifactId>
    </dependency>
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>raft-coordination</artifactId>
    </dependency>
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>raft-storage-file</artifactId>
    </dependency>
    <!-- Only "balsa witness" needs these two, and programs that embed the commands do not get that command. -->
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>raft-micrometer</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-registry-prometheus</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
    </dependency>
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>fixtures</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>node-fixtures</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-javadoc-plugin</artifactId>
          <configuration>
            <legacyMode>true</legacyMode>
            <!-- This module is a program, and only these of its Java types are API. -->
            <sourceFileIncludes>
              <include>io/balsa/raft/cli/ClientOptions.java</include>
              <include>io/balsa/raft/cli/MainCommand.java</include>
            </sourceFileIncludes>
            <!-- The types that they import. In legacy mode the plugin passes no source path. -->
            <additionalOptions>
              <option>-sourcepath '${project.build.sourceDirectory}'</option>
            </additionalOptions>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-shade-plugin</artifactId>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Many of these tests wait, so a JVM for each CPU would leave the CPUs idle. -->
      <id>real-time</id>
      <properties>
        <unit.test.jvms>1.5C</unit.test.jvms>
      </properties>
    </profile>
  </profiles>
</project>
