# The command dynamo, as mvn package has built it. deploy/README.md says how to run it.
FROM eclipse-temurin:25-jre
RUN useradd --uid 10001 --no-create-home dynamo && install -d -o dynamo /data /backups && ln -s /opt/dynamo/bin/dynamo /usr/local/bin/
COPY target/lib /opt/dynamo/lib
COPY target/dynamo.jar deploy/container.conf deploy/pre-stop /opt/dynamo/
COPY deploy/dynamo /opt/dynamo/bin/
# A number, so that Kubernetes can tell that it is not root.
USER 10001
EXPOSE 7101 7180
ENTRYPOINT ["dynamo"]
CMD ["serve", "--config", "/opt/dynamo/container.conf", "--http-port", "7180"]
