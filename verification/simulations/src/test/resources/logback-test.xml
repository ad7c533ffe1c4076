<configuration>
  <appender name="STDERR" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{20} [%thread] %msg%n%ex{5}</pattern>
    </encoder>
  </appender>
  <logger name="io.balsa.raft" level="OFF"/> <!-- hundreds of nodes fail here on purpose -->
  <root level="WARN">
    <appender-ref ref="STDERR"/>
  </root>
</configuration>
