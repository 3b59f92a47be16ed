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
      # later versions fail when Maven itself runs on JDK 17: see pom.xml
      - dependency-name: org.apache.maven.plugins:maven-jar-plugin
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
