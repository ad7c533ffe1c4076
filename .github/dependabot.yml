version: 2
updates:
  - package-ecosystem: maven
    # The root covers every module. The other projects are built on their own.
    directories: [/, /benchmarks/peers, /raft-examples/spring-ledger]
    schedule:
      interval: weekly
    commit-message:
      prefix: build
    groups:
      maven:
        patterns: ["*"]
        # A new version of one of these can flag or reformat old files, so each gets a pull request of its own.
        # So does SQLite, which can store other values for the same command, and needs an upgrade step in the changelog.
        exclude-patterns: ["com.diffplug.spotless:*", "com.google.errorprone:*", "com.uber.nullaway:*", "org.xerial:sqlite-jdbc"]
        update-types: [minor, patch]
    ignore:
      - dependency-name: "io.balsa:*"
      # Jackson stays on the line that Spring Boot manages: see the comments in pom.xml.
      - dependency-name: "tools.jackson.core:*"
        update-types: ["version-update:semver-major", "version-update:semver-minor"]
      - dependency-name: "com.fasterxml.jackson.core:jackson-annotations"
        update-types: ["version-update:semver-major", "version-update:semver-minor"]
      # The starter compiles against the health types of Spring Boot 3.
      - dependency-name: "org.springframework.boot:spring-boot-actuator"
        update-types: ["version-update:semver-major"]

  - package-ecosystem: npm
    directories: [/.ci/eslint, /.ci/site]
    schedule:
      interval: monthly
    commit-message:
      prefix: ci

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    commit-message:
      prefix: ci
