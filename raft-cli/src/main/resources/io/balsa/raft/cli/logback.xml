<?xml version="1.0" encoding="UTF-8"?>
<configuration>
  <appender name="STDERR" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSS} %-5level [%thread] %logger{0}: %msg%n</pattern>
    </encoder>
  </appender>
  <logger name="io.balsa" level="${balsa.log.level:-WARN}"/>
  <!-- A command reports the end of its own watch. -->
  <logger name="io.balsa.raft.coordination" level="${balsa.log.level:-ERROR}"/>
  <root level="WARN">
    <appender-ref ref="STDERR"/>
  </root>
</configuration>
