<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.balsa</groupId>
    <artifactId>balsa-parent</artifactId>
    <version>0.10.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>drills</artifactId>
  <name>Balsa process drills</name>
  <description>Tests that operate the examples as real processes, and kill, pause, wipe and restart them</description>

  <properties>
    <!-- Only tests, so there is nothing to publish. -->
    <maven.javadoc.skip>true</maven.javadoc.skip>
    <maven.source.skip>true</maven.source.skip>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
    <!-- From Debian's packages chromium and chromium-driver. -->
    <chromium>/usr/bin/chromium</chromium>
    <tests.without.browser>**/LivePageIT.java</tests.without.browser>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>raft-examples</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>raft-sqlite</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>raft-testkit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>fixtures</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.seleniumhq.selenium</groupId>
      <artifactId>selenium-chrome-driver</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <excludes>
            <exclude>${tests.without.browser}</exclude>
          </excludes>
          <!-- A test that -Dit.test names is in only one of the two executions. -->
          <failIfNoSpecifiedTests>false</failIfNoSpecifiedTests>
          <systemPropertyVariables>
            <chromium>${chromium}</chromium>
            <webdriver.chrome.driver>${chromedriver}</webdriver.chrome.driver>
          </systemPropertyVariables>
        </configuration>
        <executions>
          <execution>
            <id>real-processes</id>
            <goals>
              <goal>integration-test</goal>
              <goal>verify</goal>
            </goals>
            <configuration>
              <groups>(${test.tags}) &amp; !alone</groups>
            </configuration>
          </execution>
          <execution>
            <!-- These tests compare how long elections take. -->
            <id>one-at-a-time</id>
            <goals>
              <goal>integration-test</goal>
              <goal>verify</goal>
            </goals>
            <configuration>
              <groups>(${test.tags}) &amp; alone</groups>
              <forkCount>1</forkCount>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- -Dmaven.test.skip builds no test jar. -->
      <id>tests-are-compiled</id>
      <activation>
        <property>
          <name>maven.test.skip</name>
          <value>!true</value>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>io.balsa</groupId>
          <artifactId>raft-examples</artifactId>
          <version>${project.version}</version>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
    <profile>
      <id>browser-is-installed</id>
      <activation>
        <file>
          <exists>/usr/bin/chromedriver</exists>
        </file>
      </activation>
      <properties>
        <chromedriver>/usr/bin/chromedriver</chromedriver>
        <tests.without.browser>none</tests.without.browser>
      </properties>
    </profile>
    <profile>
      <!-- With -Dchromedriver=PATH, the browser tests fail if the driver is missing. -->
      <id>browser-is-named</id>
      <activation>
        <property>
          <name>chromedriver</name>
        </property>
      </activation>
      <properties>
        <tests.without.browser>none</tests.without.browser>
      </properties>
    </profile>
  </profiles>
</project>
