<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <!-- This POM has no parent, so that importing it does not pin the libraries that Balsa's tests and examples use. -->
  <groupId>io.balsa</groupId>
  <artifactId>raft-bom</artifactId>
  <version>0.10.0</version>
  <packaging>pom</packaging>

  <name>Balsa BOM</name>
  <description>The versions of Balsa's libraries that belong together</description>
  <inceptionYear>2026</inceptionYear>
  <licenses>
    <license>
      <name>MIT</name>
      <url>https://opensource.org/license/mit</url>
    </license>
  </licenses>
  <developers>
    <developer>
      <name>The Balsa authors</name>
    </developer>
  </developers>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.balsa</groupId>
        <artifactId>raft-core</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.balsa</groupId>
        <artifactId>raft-storage-file</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.balsa</groupId>
        <artifactId>raft-transport-http</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.balsa</groupId>
        <artifactId>raft-testkit</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.balsa</groupId>
        <artifactId>raft-remote</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.balsa</groupId>
        <artifactId>raft-jackson</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.balsa</groupId>
        <artifactId>raft-micrometer</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.balsa</groupId>
        <artifactId>raft-server</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.balsa</groupId>
        <artifactId>raft-coordination</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.balsa</groupId>
        <artifactId>raft-sqlite</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.balsa</groupId>
        <artifactId>raft-rocksdb</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.balsa</groupId>
        <artifactId>raft-spring-boot-starter</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <!-- Versions of SQLite can store different values, so all nodes need the same one. -->
        <groupId>org.xerial</groupId>
        <artifactId>sqlite-jdbc</artifactId>
        <version>3.55.0.0</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <pluginManagement>
      <plugins>
        <!-- The same versions as in the parent of the other modules. -->
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <!-- "mvn spotless:apply" looks the prefix up in the reactor's first module, which is this one. -->
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>3.12.0</version>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>
</project>
