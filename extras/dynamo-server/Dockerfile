# One node, as mvn package has built it. README.md says how to run it.
FROM eclipse-temurin:17-jre
WORKDIR /dynamo
COPY target/lib lib
COPY target/dynamo.jar conf/container.conf ./
EXPOSE 7101
ENTRYPOINT ["java", "-jar", "dynamo.jar"]
CMD ["serve", "--config", "container.conf"]
