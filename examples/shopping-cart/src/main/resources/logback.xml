<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{20} %msg%n</pattern>
    </encoder>
  </appender>

  <!-- Says when the node has been removed from its cluster, so that the process may be stopped. -->
  <logger name="io.dynamo.core.node.StopReason" level="INFO" />

  <root level="WARN">
    <appender-ref ref="console" />
  </root>
</configuration>
