<?xml version="1.0" encoding="UTF-8"?>
<!-- The driver processes reply on standard output. Their standard error goes to a file that a failed test keeps. -->
<configuration>
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %level %msg%n</pattern>
    </encoder>
  </appender>
  <logger name="io.balsa" level="INFO"/>
  <root level="WARN">
    <appender-ref ref="stderr"/>
  </root>
</configuration>
