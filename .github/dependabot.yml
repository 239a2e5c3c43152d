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
      - dependency-name: com.google.protobuf:*
  - package-ecosystem: npm
    directory: /examples/node-client
    schedule:
      interval: weekly
  - package-ecosystem: npm
    directory: /.ci/javascript
    schedule:
      interval: monthly
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
