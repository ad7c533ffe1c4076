<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.balsa</groupId>
    <artifactId>balsa-parent</artifactId>
    <version>0.10.0</version>
  </parent>

  <artifactId>raft-remote</artifactId>
  <name>Balsa remote access</name>
  <description>Client, endpoint and admin API for any Balsa service</description>

  <properties>
    <test.jvms>2</test.jvms>
    <jetty.version>12.1.16</jetty.version>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>raft-core</artifactId>
    </dependency>
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>raft-transport-http</artifactId>
    </dependency>
    <dependency>
      <groupId>tools.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>raft-jackson-constraint</artifactId>
    </dependency>
    <dependency>
      <groupId>org.eclipse.jetty</groupId>
      <artifactId>jetty-server</artifactId>
      <version>${jetty.version}</version>
    </dependency>
    <dependency>
      <groupId>org.eclipse.jetty</groupId>
      <artifactId>jetty-client</artifactId>
      <version>${jetty.version}</version>
    </dependency>
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>raft-testkit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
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
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <!-- Otherwise a second build would relocate the first one's result. -->
          <forceCreation>true</forceCreation>
        </configuration>
      </plugin>
      <plugin>
        <!-- Moves Jetty into the jar and out of the published POM: see ADR 97 in docs/adr. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-shade-plugin</artifactId>
        <executions>
          <execution>
            <id>executable-jar</id>
            <phase>none</phase>
          </execution>
          <execution>
            <id>relocate-jetty</id>
            <goals>
              <goal>shade</goal>
            </goals>
            <configuration>
              <artifactSet>
                <includes>
                  <include>org.eclipse.jetty*:*</include>
                </includes>
              </artifactSet>
              <relocations>
                <relocation>
                  <pattern>org.eclipse.jetty</pattern>
                  <shadedPattern>io.balsa.raft.remote.shaded.jetty</shadedPattern>
                </relocation>
                <relocation>
                  <!-- This rule and the next put Loggers between Jetty and SLF4J. -->
                  <pattern>org.slf4j.LoggerFactory</pattern>
                  <shadedPattern>io.balsa.raft.remote.logging.Loggers</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.balsa.raft.remote.logging.Slf4j</pattern>
                  <shadedPattern>org.slf4j.LoggerFactory</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>^META-INF/descriptor/module-info</pattern>
                  <shadedPattern>module-info</shadedPattern>
                  <rawString>true</rawString>
                </relocation>
              </relocations>
              <filters>
                <filter>
                  <artifact>*:*</artifact>
                  <excludes>
                    <exclude>module-info.class</exclude>
                    <exclude>io/balsa/raft/remote/logging/Slf4j.class</exclude>
                  </excludes>
                </filter>
                <filter>
                  <!-- META-INF/maven stays, so that vulnerability scanners find Jetty and its version. -->
                  <artifact>org.eclipse.jetty*:*</artifact>
                  <excludes>
                    <exclude>META-INF/MANIFEST.MF</exclude>
                    <exclude>META-INF/native-image/**</exclude>
                  </excludes>
                </filter>
              </filters>
              <transformers>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
              </transformers>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>bundled-terms</id>
            <phase>none</phase>
          </execution>
          <execution>
            <!-- Shade drops module-info.class, but relocates this copy like any other class. -->
            <id>keep-module-descriptor</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <copy file="${project.build.outputDirectory}/module-info.class" todir="${project.build.outputDirectory}/META-INF/descriptor"/>
              </target>
            </configuration>
          </execution>
          <execution>
            <!-- Every build writes the jar. If its bytes are the same, its old time keeps other modules from being recompiled. -->
            <id>keep-time-of-unchanged-jar</id>
            <phase>package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <property name="jar" location="${project.build.directory}/${project.build.finalName}.jar"/>
                <property name="last" location="${project.build.directory}/last-change"/>
                <copy todir="${last}" overwrite="true">
                  <fileset file="${jar}">
                    <different targetdir="${last}"/>
                  </fileset>
                </copy>
                <touch file="${last}/${project.build.finalName}.jar">
                  <mergemapper to="${jar}"/>
                </touch>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <failIfNoSpecifiedTests>false</failIfNoSpecifiedTests>
        </configuration>
        <executions>
          <execution>
            <goals>
              <goal>integration-test</goal>
              <goal>verify</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Many of these tests wait, so a JVM for each CPU would leave the CPUs idle. -->
      <id>real-time</id>
      <properties>
        <unit.test.jvms>2C</unit.test.jvms>
      </properties>
    </profile>
  </profiles>
</project>
