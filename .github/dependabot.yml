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
        exclude-patterns: ["com.diffplug.spotless:*", "com.google.errorprone:*", "com.uber.nullaway:*"]
        update-types: [minor, patch]
    ignore:
      - dependency-name: "io.balsa:*"
      # The versions of these are the oldest that an application may use: see the comments in pom.xml.
      - dependency-name: "tools.jackson.core:*"
        update-types: ["version-update:semver-major", "version-update:semver-minor"]
      - dependency-name: "com.fasterxml.jackson.core:jackson-annotations"
        update-types: ["version-update:semver-major", "version-update:semver-minor"]
      - dependency-name: "io.micrometer:*"
        update-types: ["version-update:semver-major", "version-update:semver-minor"]
      - dependency-name: "org.springframework.boot:*"
        update-types: ["version-update:semver-major", "version-update:semver-minor"]
      - dependency-name: "org.springframework.integration:*"
        update-types: ["version-update:semver-major", "version-update:semver-minor"]
      # Another version of SQLite can store other values for the same command, so an application chooses when to change it.
      - dependency-name: "org.xerial:sqlite-jdbc"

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
