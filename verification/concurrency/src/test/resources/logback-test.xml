<configuration>
  <!-- The stress test injects thousands of failures, and reports unexpected ones itself. -->
  <root level="OFF"/>
</configuration>
