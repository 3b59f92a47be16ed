version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: weekly
    groups:
      minor:
        update-types: [minor, patch]
    ignore:
      # only for building earlier releases
      - dependency-name: io.helidon.*
      - dependency-name: com.dylibso.chicory:*
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
  - package-ecosystem: npm
    directory: /quorate-app/src/test/resources/node
    schedule:
      interval: monthly
