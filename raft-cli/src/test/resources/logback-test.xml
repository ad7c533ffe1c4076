<?xml version="1.0" encoding="UTF-8"?>
<!-- The tests provoke what is worth a warning and look at the answers, so their output stays readable. -->
<configuration>
  <root level="OFF"/>
</configuration>
