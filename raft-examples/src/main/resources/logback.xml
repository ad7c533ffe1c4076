<?xml version="1.0" encoding="UTF-8"?>
<configuration>
  <appender name="STDERR" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <!-- A message or an exception may quote remote text, which must not control the terminal. -->
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSS} %-5level [%thread] %logger{0}: %replace(%msg%n%ex){'[\x00-\x08\x0B\x0C\x0E-\x1F\x7F-\x9F]|\r(?!\n)', '?'}%nopex</pattern>
    </encoder>
  </appender>
  <logger name="io.balsa" level="${kvstore.log.level:-WARN}"/>
  <root level="WARN">
    <appender-ref ref="STDERR"/>
  </root>
</configuration>
