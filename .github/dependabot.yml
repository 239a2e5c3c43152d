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
  - package-ecosystem: npm
    directory: /.ci/javascript
    schedule:
      interval: monthly
    # ESLint 10 does not run on Debian 12's Node 18, and check.js uses the compiler API of TypeScript 6.
    ignore:
      - dependency-name: "*"
        update-types: ["version-update:semver-major"]
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
