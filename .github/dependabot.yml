version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: weekly
    groups:
      compatible:
        update-types: [minor, patch]
    # See "Dependencies that are not updated" in CONTRIBUTING.md.
    ignore:
      - dependency-name: com.google.errorprone:error_prone_core
      - dependency-name: com.puppycrawl.tools:checkstyle
        versions: ["[13,)"]
      - dependency-name: io.github.ascopes:protobuf-maven-plugin
        versions: ["[4,)"]
      - dependency-name: io.grpc:*
  - package-ecosystem: npm
    directory: /examples/node-client
    schedule:
      interval: weekly
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
