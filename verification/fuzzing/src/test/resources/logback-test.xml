<?xml version="1.0" encoding="UTF-8"?>
<!-- Most inputs are corrupt, and the parsers would warn about each. -->
<configuration>
  <root level="OFF"/>
</configuration>
