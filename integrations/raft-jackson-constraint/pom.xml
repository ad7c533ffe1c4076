<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.balsa</groupId>
    <artifactId>balsa-parent</artifactId>
    <version>0.10.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <!-- Depend on this after jackson-databind. The range then only rules versions out, and never chooses one: see ADR 98 in docs/adr. -->
  <artifactId>raft-jackson-constraint</artifactId>
  <name>Balsa Jackson constraint</name>
  <description>Keeps Maven from choosing annotations that are too old for Jackson 3</description>

  <dependencies>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-annotations</artifactId>
      <version>[${jackson-annotations.version},2.999]</version>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- The jar has no classes. Gradle would put a dependency of type "pom" on the class path. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifestEntries>
              <Automatic-Module-Name>io.balsa.raft.jackson.constraint</Automatic-Module-Name>
            </manifestEntries>
          </archive>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
