<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{20} %msg%n</pattern>
    </encoder>
  </appender>

  <!-- The page says which nodes are unresponsive; here it would be said for each node that notices. -->
  <logger name="io.dynamo.core.change" level="ERROR" />
  <logger name="io.dynamo.core.link" level="ERROR" />
  <logger name="io.dynamo.core.membership" level="ERROR" />
  <logger name="io.dynamo.core.recovery" level="ERROR" />

  <!-- The nodes of the demo start in a new temporary directory. -->
  <turboFilter class="ch.qos.logback.classic.turbo.MarkerFilter">
    <Marker>NEW_STORE</Marker>
    <OnMatch>DENY</OnMatch>
  </turboFilter>

  <root level="WARN">
    <appender-ref ref="console" />
  </root>
</configuration>
