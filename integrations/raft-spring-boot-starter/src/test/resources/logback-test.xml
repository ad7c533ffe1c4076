<configuration>
  <!-- The tests provoke startup failures and assert on them. -->
  <root level="OFF"/>
</configuration>
